/** Finds a line's level and request with the reader that queries use, so that joining and querying agree about them. */
import { LIMITS, type PackedGroup } from '@mendlog/core';
import { type CompiledQuery, LEVELS, planQuery, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { matcherInput } from './matcher-input.ts';

export const WARN_RANK: number = LEVELS.indexOf('warn') + 1;

/**
 * Matches a line of words, and captures the first. With no time, bracket, object or column, such a line has no header
 * but that word, which therefore decides its level. The first lines of crash reports are the exception.
 */
const PLAIN_LINE =
  /^(?!Exception in |Unhandled [Ee]xception)([A-Za-z][\w.$]{0,100}:? )(?!.*(?:[[{|\p{Cc}]|\d:\d))/su;
const FIRST_WORDS_MAX = 1000;

/** The ranks of plain lines, by their first word. A call of the reader costs more than all other work on a line. */
const ranksByFirstWord = new Map<string, number>();
/** For each level, a filter for that level and the higher ones. Many logs never need them, so they load on first use. */
let filters: readonly CompiledQuery[] | undefined;
let requestFilter: CompiledQuery | undefined;
const METHOD = /GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|CONNECT|PROPFIND/;

/** Returns the rank of a line's level, from 1 for trace to 6 for fatal, or 0 if it has none. */
export function levelRank(line: string): number {
  const word = PLAIN_LINE.exec(line)?.[1];
  if (word === undefined) return readRank(line);
  if (ranksByFirstWord.size >= FIRST_WORDS_MAX) ranksByFirstWord.clear();
  return ranksByFirstWord.getOrInsertComputed(word, () => readRank(`${word}text`));
}

/** Whether a line is that of a request, even of one that was abandoned and so has no status. */
export function isRequest(line: string): boolean {
  if (!METHOD.test(line)) return false;
  requestFilter ??= compile('method:* path:*');
  return requestFilter.match(framesOf(line)).positions.length > 0;
}

function readRank(line: string): number {
  filters ??= LEVELS.map((level) => compile(`_level:>=${level}`));
  const frames = framesOf(line);
  const above = filters.findIndex((filter) => filter.match(frames).positions.length === 0);
  return above === -1 ? LEVELS.length : above;
}

function framesOf(line: string): PackedGroup {
  const value = Buffer.from(line).subarray(0, LIMITS.valueBytesMax);
  return matcherInput([{ value, timeMs: 0 }]);
}

function compile(filter: string): CompiledQuery {
  return loadMatcher().compilePlan(planQuery(filter)).on('', readingOf({}));
}
