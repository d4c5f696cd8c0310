/**
 * `writer-process.ts SYSTEM ADDRESS...` writes at a fixed rate, and prints a dot for each acknowledgement. No write
 * waits for another, so the next one serves as the retry of one that fails or hangs.
 */

import { randomValues } from '../comparison/random-values.ts';
import { WRITE_INTERVAL_MS } from './contender.ts';
import { CONTENDERS } from './systems/all.ts';

const VALUE_BYTES = 256;

const [id, ...addresses] = process.argv.slice(2);
const contender = CONTENDERS.find(({ system }) => system.id === id);
const write = await contender?.connect(addresses, randomValues(VALUE_BYTES));
if (write === undefined) throw new TypeError(`there is no system ${id}`);
let started = 0;
setInterval(
  () =>
    write(started++).then(
      () => process.stdout.write('.'),
      () => {},
    ),
  WRITE_INTERVAL_MS,
);
process.stdin.once('end', () => process.exit()).resume();
