/** Times the Rust kernel, as WebAssembly and as the native addon if that is built. bench/rust times it in Rust. */
import { randomBytes } from 'node:crypto';
import {
  CELL_BYTES,
  type DigestKernel,
  MendlogError,
  PROGRESS_LENGTH,
  ROW_BYTES,
  TAG_BYTES,
} from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import blake3 from 'blake3-wasm';
import { flag, SECONDS } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { type TimedCall, type Timing, timeCalls, timingRow } from '../harness/time-calls.ts';

const RECORDS = 1024;
const RECORD_BYTES = 256;
const SYMBOLS = 1024;
const DIFFERENCES = 100;
const DEPTH = 10;
const KEY = new Uint8Array(32).fill(7);
const HASHING = 'hash 1,024 records';

const FLAGS = { seconds: flag(SECONDS, 'seconds per row', { default: 3, smoke: 0.03 }) };

export default defineSuite(FLAGS, async (run, options) => {
  printTable('Records of 256 bytes:', (await timeKernel(run, options)).map(timingRow));
});

export async function timeKernel(run: Run, { seconds }: OptionsOf<typeof FLAGS>): Promise<Timing[]> {
  run.progress('Timing the kernel ...');
  const bytes = Uint8Array.from({ length: RECORDS * RECORD_BYTES }, (_, i) => i);
  const library: TimedCall = {
    name: `${HASHING}, blake3-wasm`,
    records: RECORDS,
    call() {
      for (let at = 0; at < bytes.length; at += RECORD_BYTES)
        blake3.hash(bytes.subarray(at, at + RECORD_BYTES));
    },
  };
  const calls = [library, ...availableKernels().flatMap((kernel) => callsOf(kernel, bytes))];
  const timings = await timeCalls(run, calls, seconds);
  // Medians would exaggerate the ratio on a busy machine, which interrupts most long calls but few short ones.
  const [libraryMs = Number.NaN] = timings.map(meanMs);
  return timings.map((timing, i) => {
    if (i === 0 || !timing.name.startsWith(HASHING)) return timing;
    return { ...timing, note: `${(libraryMs / meanMs(timing)).toFixed(1)} times as fast` };
  });
}

function meanMs({ elapsedMs, latenciesMs }: Timing): number {
  return elapsedMs / latenciesMs.length;
}

function availableKernels(): DigestKernel[] {
  const wasm = loadKernel({ kind: 'wasm' });
  try {
    return [wasm, loadKernel({ kind: 'native' })];
  } catch (thrown) {
    if (!(thrown instanceof MendlogError)) throw thrown;
    return [wasm];
  }
}

function callsOf(kernel: DigestKernel, bytes: Uint8Array): TimedCall[] {
  const ends = Uint32Array.from({ length: RECORDS }, (_, i) => (i + 1) * RECORD_BYTES);
  const hashes = new Uint8Array(RECORDS * TAG_BYTES);
  const leaves = randomBytes(2 ** DEPTH * ROW_BYTES);
  const tree = new Uint8Array((2 ** (DEPTH + 1) - 1) * 32);
  const sketch = new Uint8Array(SYMBOLS * CELL_BYTES);
  const counters = Float64Array.from({ length: DIFFERENCES }, (_, i) => i + 1);
  kernel.addToSketch(sketch, 0, counters, randomBytes(DIFFERENCES * TAG_BYTES), 1);
  return [
    {
      name: `${HASHING}, Rust (${kernel.kind})`,
      records: RECORDS,
      call: () => kernel.tags(KEY, bytes, ends, hashes),
    },
    {
      name: `Merkle tree of 1,024 leaves, Rust (${kernel.kind})`,
      call: () => kernel.merkleTree(KEY, leaves, DEPTH, tree),
    },
    {
      name: `decode ${DIFFERENCES} differences, Rust (${kernel.kind})`,
      call: () =>
        kernel.peelSketch(sketch.slice(), new Uint8Array(sketch.length), new Uint32Array(PROGRESS_LENGTH)),
    },
  ];
}
