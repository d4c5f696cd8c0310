// A sample line of each log format, with the time, level and fields that a query must find in it.
import { readFileSync } from 'node:fs';

export const WRITTEN_MS = Date.parse('2026-12-30T09:00:00Z');

interface Sample {
  name: string;
  line: string;
  time: string;
  level?: string;
  fields: Record<string, unknown>;
}

const samplesIn = (file: string): Sample[] =>
  readFileSync(new URL(file, import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

/** The most common ones, for tests in which each is costly. */
export const LOG_FORMATS = samplesIn('log-formats.jsonl');
export const ALL_FORMATS = [...LOG_FORMATS, ...samplesIn('log-families.jsonl')];
/** Reports of exceptions. Unlike the lines above, they may continue the record before them. */
export const TRACES = samplesIn('log-traces.jsonl');
