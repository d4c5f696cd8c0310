/** Plants a bug in the text of a compiled module. */
import { type AnyNode, type Node, parse } from 'acorn';
import { findNodeAfter } from 'acorn-walk';
import type { Change, Mutation } from './mutation.js';

/**
 * Applies a mutation to a module's source. Returns the source unchanged if it lacks the mutation's anchor comment.
 * Throws if the change does not fit the code after the anchor.
 */
export function mutated(source: string, { name, change }: Mutation): string {
  const anchor = source.search(new RegExp(`// @mutation ${name}$`, 'm'));
  if (anchor < 0) return source;
  const marked = findNodeAfter(parse(source, { ecmaVersion: 'latest', sourceType: 'module' }), anchor)?.node;
  const [part, code] = marked === undefined ? [] : editOf(source, marked as AnyNode, change);
  if (!part || code === undefined) throw new Error(`mutation ${name} does not fit the code after its anchor`);
  const original = source.slice(part.start, part.end);
  return source.slice(0, part.start) + code.replaceAll('$&', () => original) + source.slice(part.end);
}

type Edit = readonly [part?: Pick<Node, 'start' | 'end'> | null | undefined, code?: string];

function editOf(source: string, marked: AnyNode, change: Change): Edit {
  if ('statement' in change) return [marked, `${change.statement};`];
  if ('condition' in change) return marked.type === 'IfStatement' ? [marked.test, change.condition] : [];
  if ('value' in change) {
    if (marked.type === 'ReturnStatement') return [marked.argument, change.value];
    return marked.type === 'VariableDeclaration' ? [marked.declarations[0]?.init, change.value] : [];
  }
  const [before = '', ...after] = source.slice(marked.start, marked.end).split(change.find);
  const start = marked.start + before.length;
  return after.length === 1 ? [{ start, end: start + change.find.length }, change.replace] : [];
}
