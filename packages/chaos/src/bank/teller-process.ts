/**
 * A client process that transfers money, one transfer at a time: `teller-process.ts NAME SEED URL...`. It sends a
 * `Receipt` for each. After SIGTERM it finishes its transfer and exits. An error that no fault explains ends it.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type AtomicWrite, createClient } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { isExpected } from '@mendlog/sim';
import { ACCOUNTS, BANK, OPENING_BALANCE, type Receipt, type Transfer } from './books.ts';

const AMOUNT_MAX = 60;
const CALL_TIMEOUT_MS = 2500;
const PAUSE_MS_MAX = 20;
/** The share of acknowledged transfers that are sent again, as if the response had been lost. */
const REPEATED_PERCENT = 10;

const [name, seed, ...nodes] = process.argv.slice(2);
const seeded = new Seeded(Number(seed));
const client = createClient({ nodes, timeoutMs: CALL_TIMEOUT_MS });
const accounts = client.partition<number>(BANK);
const books = client.partition<number | Transfer>(BANK);
let isClosing = false;
process.once('SIGTERM', () => {
  isClosing = true;
});
process.once('disconnect', () => process.exit());

for (let number = 0; !isClosing; number++) {
  const from = seeded.of(ACCOUNTS);
  const to = seeded.of(ACCOUNTS.filter((account) => account !== from));
  const transfer = { id: `${name}-${number}`, from, to, amount: seeded.between(1, AMOUNT_MAX) };
  const version = await carryOut(transfer);
  if (version === undefined) continue;
  const receipt: Receipt = { transfer, version };
  await new Promise((resolve) => process.send?.(receipt, resolve));
}
await client.close();
process.disconnect?.();

/** Resolves to the version of the ledger entry, or to undefined if the account has too little money. */
async function carryOut(transfer: Transfer): Promise<string | undefined> {
  const { id, from, to, amount } = transfer;
  for (; ; await delay(seeded.below(PAUSE_MS_MAX))) {
    const [debit, credit] = await Promise.all([adjusted(from, -amount), adjusted(to, amount)]);
    if (debit.value < 0) return undefined;
    const write = async (): Promise<string | undefined> =>
      (await books.writeAll([debit, credit, { append: transfer }], { idempotencyKey: id })).at(-1)?.version;
    const version = await throughFaults('put', write).catch(unlessConflict);
    if (version === undefined) continue;
    if (seeded.percent(REPEATED_PERCENT) && (await throughFaults('put', write)) !== version)
      throw new Error(`the repeat of ${id} did not return ${version}`);
    return version;
  }
}

/** Reads an account, and returns the write that changes its balance unless another has come first. */
async function adjusted(account: string, by: number): Promise<AtomicWrite<number> & { value: number }> {
  const record = await throughFaults('get', () => accounts.get(account));
  const condition = record === undefined ? { ifAbsent: true } : { ifVersion: record.version };
  return { put: account, value: (record?.value ?? OPENING_BALANCE) + by, ...condition };
}

/** Repeats a call for as long as a fault explains its error. */
async function throughFaults<Result>(kind: 'get' | 'put', call: () => Promise<Result>): Promise<Result> {
  for (; ; await delay(PAUSE_MS_MAX)) {
    try {
      return await call();
    } catch (thrown) {
      if (!isExpected(kind, toMendlogError(thrown).code)) throw thrown;
    }
  }
}

function unlessConflict(thrown: unknown): undefined {
  if (toMendlogError(thrown).code !== 'CONFLICT') throw thrown;
  return undefined;
}
