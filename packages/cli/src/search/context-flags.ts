/** `-A`, `-B` and `-C`, which stand for the pipe `stream_context`. */

import { MendlogError } from '@mendlog/core';
import { parsePipeline, QUERY_LIMITS, splitPipeline } from '@mendlog/query';

export interface ContextFlags {
  readonly afterContext?: number;
  readonly beforeContext?: number;
  readonly context?: number;
  readonly limit?: number;
}

/**
 * Rewrites a query so that `-A`, `-B` and `-C` become a `stream_context` pipe. With context lines, `--limit` counts
 * matches instead of rows, so it becomes a pipe too. Throws BAD_REQUEST if the flags are too large or conflict with the
 * query.
 */
export function withContext(
  query: string,
  flags: ContextFlags,
): { query: string; limit: number | undefined } {
  const { context, beforeContext: before = context, afterContext: after = context, limit } = flags;
  const { pipes } = parsePipeline(query);
  const at = pipes.findIndex(({ kind }) => kind === 'context');
  const hasFlags = before !== undefined || after !== undefined;
  if (at < 0 && !hasFlags) return { query, limit };
  if (at >= 0 && hasFlags)
    throw new MendlogError('BAD_REQUEST', 'use either -A, -B and -C, or stream_context');
  if (hasFlags && pipes.some(({ kind }) => kind === 'stats' || kind === 'sort'))
    throw new MendlogError('BAD_REQUEST', '-A, -B and -C take a query that does not sort or aggregate');
  const { contextLinesMax } = QUERY_LIMITS;
  if (Math.max(before ?? 0, after ?? 0) > contextLinesMax)
    throw new MendlogError('BAD_REQUEST', `-A, -B and -C take at most ${contextLinesMax} lines`);
  const parts = splitPipeline(query);
  if (hasFlags) parts.push(` stream_context before ${before ?? 0} after ${after ?? 0}`);
  if (limit !== undefined) parts.splice(hasFlags ? -1 : at + 1, 0, ` limit ${limit} `);
  return { query: parts.join('|'), limit: undefined };
}
