/**
 * Plants bugs in the text of a module without its types. A bug takes effect while `globalThis.plantedBug` is its name, so one
 * thread can search for all bugs without loading and optimizing the code again for each.
 */
import { type AnyNode, type Node, parse } from 'acorn';
import { findNodeAfter } from 'acorn-walk';
import type { Change, Mutation } from './mutation.ts';

/** The anchor comments before one statement. */
const ANCHORS = /(\/\/ @mutation \S+\s+)+/g;

/** Replaces each anchor comment by a switch for its bug. Throws if a change does not fit the code after its anchor. */
export function withBugs(source: string, mutations: readonly Pick<Mutation, 'name' | 'change'>[]): string {
  const [anchors] = source.matchAll(ANCHORS);
  if (anchors === undefined) return source;
  const text = source.replace(anchors[0], '');
  const program = parse(text, { ecmaVersion: 'latest', sourceType: 'module' });
  const marked = findNodeAfter(program, anchors.index)?.node as AnyNode;
  // A declaration or a property stays where it is, and only its value is switched.
  const { start, end, type } = valueIn(marked) ?? marked;
  let switched = text.slice(start, end);
  for (const [name] of anchors[0].matchAll(/(?<=@mutation )\S+/g)) {
    const change = mutations.find((one) => one.name === name)?.change;
    const [part, code] = change === undefined ? [] : editOf(text, marked, change);
    if (!part || code === undefined || part.start < start || part.end > end)
      throw new Error(`mutation ${name} does not fit the code after its anchor`);
    const replacement = code.replaceAll('$&', () => text.slice(part.start, part.end));
    const changed = (text.slice(start, part.start) + replacement + text.slice(part.end, end)).replace(
      ANCHORS,
      '',
    );
    const isPlanted = `globalThis.plantedBug === '${name}'`;
    switched = type.endsWith('Statement')
      ? `{ if (${isPlanted}) { ${changed} } else { ${switched} } }`
      : `(${isPlanted} ? (${changed}) : (${switched}))`;
  }
  return withBugs(text.slice(0, start) + switched + text.slice(end), mutations);
}

function valueIn(node: AnyNode): AnyNode | null | undefined {
  if (node.type === 'VariableDeclaration') return node.declarations[0]?.init;
  return node.type === 'Property' ? node.value : undefined;
}

type Edit = readonly [part?: Pick<Node, 'start' | 'end'> | null | undefined, code?: string];

function editOf(source: string, marked: AnyNode, change: Change): Edit {
  if ('statement' in change) return [marked, `${change.statement};`];
  if ('condition' in change) return marked.type === 'IfStatement' ? [marked.test, change.condition] : [];
  if ('value' in change)
    return [marked.type === 'ReturnStatement' ? marked.argument : valueIn(marked), change.value];
  const [before = '', ...after] = source.slice(marked.start, marked.end).split(change.find);
  const start = marked.start + before.length;
  return after.length === 1 ? [{ start, end: start + change.find.length }, change.replace] : [];
}
