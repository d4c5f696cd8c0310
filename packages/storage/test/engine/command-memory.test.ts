import { expect, test } from 'vitest';
import { encodeCommand } from '../../src/engine/journal/commands.ts';

test("journal: small commands do not keep the application's buffers in memory", () => {
  const commands = Array.from({ length: 200 }, (_, i) => {
    // The application uses up the pool of Node.js between two writes.
    for (let used = 0; used < Buffer.poolSize; used += 1024) Buffer.allocUnsafe(1024);
    const frames = { bytes: new Uint8Array(200).fill(i), ends: Uint32Array.of(200) };
    return encodeCommand({ kind: 'apply', groups: [['p', 1, 0]], hints: [], source: 'write', repairs: [] }, [
      frames,
    ]).frames.bytes;
  });
  for (const [i, bytes] of commands.entries()) expect(bytes).toEqual(new Uint8Array(200).fill(i));
  const kept = [...new Set(commands.map(({ buffer }) => buffer))];
  expect(kept.reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(128 * 1024);
});
