// A line of each format, with what a query has to find in it.
import { readFileSync } from 'node:fs';

export const WRITTEN_MS = Date.parse('2026-12-30T09:00:00Z');

export const LOG_FORMATS: {
  name: string;
  line: string;
  time: string;
  level?: string;
  fields: Record<string, unknown>;
}[] = readFileSync(new URL('log-formats.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));
