/** What an alert watches, and what one check of it finds. */
import { MendlogError } from '@mendlog/core';
import { parsePipeline } from '@mendlog/query';

export interface AlertRule {
  readonly patterns: readonly string[];
  readonly query: string;
  readonly overMs: number;
  readonly above: number;
}

export type Finding = { readonly timeMs: number } & (
  | { readonly state: 'ok' | 'firing'; readonly count: number }
  | { readonly state: 'unknown'; readonly error: MendlogError }
);

/** Throws BAD_REQUEST. */
export function expectFilter(query: string): void {
  if (parsePipeline(query).pipes.some(({ kind }) => kind !== 'filter' && kind !== 'extract'))
    throw new MendlogError(
      'BAD_REQUEST',
      'an alert counts the matches itself: it takes a filter, and no other pipes than filter and extract',
    );
}
