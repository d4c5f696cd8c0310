import { ERASER_CASES } from './eraser-cases.ts';
import { HINT_CASES } from './hint-cases.ts';
import { KEY_CASES } from './key-cases.ts';
import { keyScanCase } from './key-scan-case.ts';
import { METADATA_CASES } from './metadata-cases.ts';
import { PURGE_CASES } from './purge-cases.ts';
import { randomCase } from './random-case.ts';
import { RANGE_CASES } from './range-cases.ts';
import { RECORD_CASES } from './record-cases.ts';
import { REFUSAL_CASES } from './refusal-cases.ts';
import { SESSION_CASES } from './session-cases.ts';
import type { ConformanceCase, StoreEngine } from './store-engine.ts';
import { TAIL_CASES } from './tail-cases.ts';
import { TIME_CASES } from './time-cases.ts';
import { TRIM_CASES } from './trim-cases.ts';
import { TRIMMED_APPEND_CASES } from './trimmed-append-cases.ts';

export interface StoreConformanceOptions {
  /** The seed of the randomised cases, shown in their names. Defaults to 1. */
  readonly seed?: number;
}

/** Returns the cases that every storage engine must pass, for use with any test runner. */
export function storeConformance(
  engine: StoreEngine,
  { seed = 1 }: StoreConformanceOptions = {},
): readonly ConformanceCase[] {
  const cases = [
    ...RECORD_CASES,
    ...KEY_CASES,
    keyScanCase(seed),
    ...ERASER_CASES,
    ...REFUSAL_CASES,
    ...RANGE_CASES,
    ...TRIM_CASES,
    ...TRIMMED_APPEND_CASES,
    ...PURGE_CASES,
    randomCase(seed),
    ...TIME_CASES,
    ...TAIL_CASES,
    ...HINT_CASES,
    ...METADATA_CASES,
    ...SESSION_CASES,
  ];
  return cases.map(({ name, run }) => ({ name, run: () => run(engine) }));
}
