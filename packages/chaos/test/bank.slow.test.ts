// Three client processes transfer money in a serial partition while nodes and clients fail, and the books stay exact.
import { fork } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import { replay, SEED } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { Child } from '@mendlog/testing/child';
import { expect, onTestFailed, test } from 'vitest';
import { ACCOUNTS, BANK, OPENING_BALANCE, type Receipt, type Transfer } from '../src/bank/books.ts';
import { Cluster } from '../src/cluster.ts';
import { type FaultKind, NODE_IDS, type NodeId } from '../src/fault.ts';
import { untilHealed } from '../src/healing.ts';

const TELLER = join(import.meta.dirname, '../src/bank/teller-process.ts');
const TIMEOUT_MS = 180_000;
const WAIT_MS_MAX = 60_000;
/** How many transfers each teller must complete during a fault, and again after it. */
const TRANSFERS_PER_STEP = 4;
const ALL = { consistency: 'ALL' } as const;

/** The client processes, and what they have reported. */
class Tellers implements AsyncDisposable {
  readonly receipts: Receipt[] = [];
  readonly working: { child: Child; name: string; transfers: number }[] = [];
  readonly #urls: readonly string[];
  readonly #lost: AbortController;
  #started = 0;

  constructor(urls: readonly string[], lost: AbortController) {
    this.#urls = urls;
    this.#lost = lost;
  }

  start(): void {
    const name = `teller${++this.#started}`;
    const args = [name, String(SEED + this.#started), ...this.#urls];
    const child = new Child(fork(TELLER, args, { execArgv: [], stdio: ['ignore', 'ignore', 'pipe', 'ipc'] }));
    const teller = { child, name, transfers: 0 };
    child.onLost((ending) => this.#lost.abort(new Error(`${name} exited ${ending}`)));
    child.process.on('message', (receipt: Receipt) => {
      teller.transfers++;
      this.receipts.push(receipt);
    });
    this.working.push(teller);
  }

  /** Waits until each working teller has completed more transfers. */
  async progress(when: string): Promise<void> {
    const goals = this.working.map((teller) => ({ teller, goal: teller.transfers + TRANSFERS_PER_STEP }));
    await this.until(`transfers ${when}`, () => goals.every(({ teller, goal }) => teller.transfers >= goal));
  }

  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (const deadlineMs = performance.now() + WAIT_MS_MAX; !(await holds()); await delay(20)) {
      this.#lost.signal.throwIfAborted();
      if (performance.now() > deadlineMs) throw new Error(`timed out waiting for ${what}`);
    }
  }

  /** Pauses a teller until the others have changed the balances that it has read, and then kills and replaces it. */
  async disturb(): Promise<void> {
    const [teller] = this.working.splice(0, 1);
    if (teller === undefined) throw new Error('no teller is working');
    try {
      teller.child.process.kill('SIGSTOP');
      await this.progress(`while ${teller.name} is paused`);
    } finally {
      teller.child.process.kill('SIGCONT');
      this.working.push(teller);
    }
    await this.progress(`after the pause of ${teller.name}`);
    await this.working.pop()?.child.stop();
    this.start();
  }

  /** Lets each teller finish its transfer, and receives its last receipt. */
  async close(): Promise<void> {
    await Promise.all(this.working.map(({ child }) => child.stop('SIGTERM')));
    await this.until('the last receipts', () => this.working.every(({ child }) => !child.process.connected));
    for (const { child } of this.working) expect(child.process.exitCode, child.output).toBe(0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.working.map(({ child }) => child.stop()));
  }
}

test(
  'bank: the sum, the balances and the ledger stay exact through kills, pauses, a replaced disk and a rolling restart',
  async () => {
    onTestFailed(() => console.error(replay(import.meta.filename)));
    using folder = temporaryFolder();
    const lost = new AbortController();
    const onLost = (why: Error) => lost.abort(why);
    await using cluster = await Cluster.start({ folder: folder.path, failingDisk: undefined, onLost });
    const urls = NODE_IDS.map((id) => cluster.network.urlsFor(id)[id] ?? '');
    await using tellers = new Tellers(urls, lost);
    for (const _ of urls) tellers.start();
    const untilInSync = () =>
      tellers.until('all nodes to be in sync', async () =>
        (await Promise.all(cluster.nodes.map((node) => node.isInSync()))).every(Boolean),
      );
    const suffer = async (kind: FaultKind, ...nodes: NodeId[]) => {
      await untilInSync();
      await cluster.begin({ kind, nodes, atMs: 0, forMs: 0 });
      if (nodes.length === 1) await tellers.progress(`during ${kind} of ${nodes}`);
      await cluster.heal();
      await tellers.progress(`after ${kind} of ${nodes}`);
    };
    const { primaries } = preferenceList(BANK, NODE_IDS, NODE_IDS.length);
    const [owner = 'node1', successor = 'node1'] = primaries.map((name) =>
      NODE_IDS.find((id) => id === name),
    );

    await tellers.progress('at the start');
    await suffer('kill', owner);
    await suffer('stop', owner);
    await tellers.disturb();
    await suffer('stop', successor);
    await suffer('wipe', owner);
    await suffer('kill', successor);
    await suffer('kill-all', ...NODE_IDS);
    for (const node of NODE_IDS) await suffer('restart', node);
    await tellers.close();
    await untilHealed(cluster.nodes, lost.signal);

    await using client = createClient({ nodes: urls });
    const ledger: Receipt[] = [];
    for await (const { key, value, version } of client.partition<Transfer>(BANK).scan(ALL))
      if (key === undefined) ledger.push({ transfer: value, version });
    const balances = new Map<string, number>();
    for (const account of ACCOUNTS)
      balances.set(
        account,
        (await client.partition<number>(BANK).get(account, ALL))?.value ?? OPENING_BALANCE,
      );

    const sum = [...balances.values()].reduce((total, balance) => total + balance);
    expect.soft(sum, 'the sum of all balances').toBe(ACCOUNTS.length * OPENING_BALANCE);
    expect.soft(replayed(ledger), 'the ledger').toEqual({ balances, overdrafts: 0 });
    const entries = new Map(ledger.map((entry) => [entry.transfer.id, entry]));
    expect(entries.size, 'distinct transfers').toBe(ledger.length);
    expect(tellers.receipts.map(({ transfer }) => entries.get(transfer.id))).toEqual(tellers.receipts);
    // Only the killed teller can have made a transfer without a receipt.
    expect(ledger.length - tellers.receipts.length).toBeLessThanOrEqual(1);
    lost.signal.throwIfAborted();
  },
  TIMEOUT_MS,
);

function replayed(ledger: readonly Receipt[]): { balances: Map<string, number>; overdrafts: number } {
  const balances = new Map<string, number>(ACCOUNTS.map((account) => [account, OPENING_BALANCE]));
  let overdrafts = 0;
  for (const { from, to, amount } of ledger.map(({ transfer }) => transfer)) {
    const left = (balances.get(from) ?? 0) - amount;
    if (left < 0) overdrafts++;
    balances.set(from, left).set(to, (balances.get(to) ?? 0) + amount);
  }
  return { balances, overdrafts };
}
