// The storage port's conformance suite, over the block store on real files.
import { storeConformance } from '@mendlog/core/conformance';
import { describe, test } from 'vitest';
import { BlockDisk } from '../../support/block-store.js';
import { kernel, tagKeyOf } from '../../support/test-store.js';

const seed = Number(process.env.MENDLOG_TEST_SEED ?? Math.floor(Math.random() * 2 ** 31));

describe(`block store (MENDLOG_TEST_SEED=${seed})`, () => {
  const engine = { kernel, tagKeyOf, makeDisk: () => new BlockDisk() };
  for (const { name, run } of storeConformance(engine, { seed })) test(name, run);
});
