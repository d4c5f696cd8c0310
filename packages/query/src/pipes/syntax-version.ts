/**
 * Keeps nodes of earlier releases from misreading newer query syntax: they would search for `status:5xx` as text. A
 * query that needs the newer syntax is sent with a parameter that such a node does not know, and so rejects.
 */

import { addressFamily } from '../filters/parse-range.js';
import type { Query } from '../filters/query.js';
import { parsePipeline, splitPipeline } from './parse-pipeline.js';
import type { Pipe } from './pipe.js';
import { termsIn } from './pipeline-fields.js';

export const SYNTAX_VERSION = '2';

/**
 * The fields to add to the input of a `query` call: `syntaxVersion` if the text needs the newer syntax, otherwise none.
 */
export function syntaxOf(text: string): { readonly syntaxVersion?: typeof SYNTAX_VERSION } {
  try {
    const pipeline = parsePipeline(text);
    const hasUniq =
      /uniq\b/i.test(text) && splitPipeline(text).some((part, i) => i > 0 && /^\s*uniq[\s(]/i.test(part));
    if (!hasUniq && pipeline.pipes.every(isPipeOfVersion1) && termsIn(pipeline).every(isTermOfVersion1))
      return {};
  } catch {
    // Leave the syntax error for the node to report. A node of an earlier release would miss one in an address range.
    if (!/ipv[46]_range\(/i.test(text)) return {};
  }
  return { syntaxVersion: SYNTAX_VERSION };
}

function isPipeOfVersion1(pipe: Pipe): boolean {
  if (pipe.kind === 'stats') return !pipe.functions.some(({ isRate }) => isRate);
  return ['filter', 'fields', 'extract', 'sort'].includes(pipe.kind);
}

function isTermOfVersion1(term: Query): boolean {
  if (term.kind === 'compare' && term.operator !== '=') return addressFamily(term.value) === undefined;
  return term.kind !== 'range';
}
