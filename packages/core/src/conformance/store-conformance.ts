import { ERASER_CASES } from './eraser-cases.js';
import { HINT_CASES } from './hint-cases.js';
import { KEY_CASES } from './key-cases.js';
import { keyScanCase } from './key-scan-case.js';
import { METADATA_CASES } from './metadata-cases.js';
import { PURGE_CASES } from './purge-cases.js';
import { randomCase } from './random-case.js';
import { RANGE_CASES } from './range-cases.js';
import { RECORD_CASES } from './record-cases.js';
import { REFUSAL_CASES } from './refusal-cases.js';
import { SESSION_CASES } from './session-cases.js';
import type { ConformanceCase, StoreEngine } from './store-engine.js';
import { TAIL_CASES } from './tail-cases.js';
import { TIME_CASES } from './time-cases.js';
import { TRIM_CASES } from './trim-cases.js';
import { TRIMMED_APPEND_CASES } from './trimmed-append-cases.js';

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
