/**
 * A combined chaos run, which uses all features at once through public interfaces. The writers never pause, except
 * while the cluster is replaced.
 *
 * Each round injects faults while a membership change, searches, erasures, wipes and backups are running. Then the
 * faults stop and everything is checked.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { Seeded } from '@mendlog/engine/conformance';
import { freePort } from '@mendlog/node/free-ports';
import { backupCluster, restoreCluster } from '@mendlog/transfer';
import { availableFaults } from '../available-faults.ts';
import { Network } from '../network.ts';
import type { ChaosOptions } from '../options.ts';
import { Faults } from './faults.ts';
import { Members } from './members.ts';
import { Overwriter } from './overwriter.ts';
import { PARTIAL_KINDS, PartialFailures } from './partial-failures.ts';
import type { Run } from './run.ts';
import { Secrets } from './secrets.ts';
import { ServedNode } from './served-node.ts';
import { CONSUMER, Stream, type StreamPlan } from './stream.ts';

const PLANS: readonly StreamPlan[] = [
  // This partition keeps enough records for some to be compressed.
  { name: 'logs', options: { retention: { maxRecords: 60_000 } }, batchRecords: 300, handlerMs: 0 },
  // In the next two partitions, the consumer is slower than retention. Only in `held` does retention wait for it.
  { name: 'brief', options: { retention: { maxRecords: 500 } }, batchRecords: 50, handlerMs: 8000 },
  {
    name: 'held',
    options: { retention: { maxRecords: 500 }, waitFor: CONSUMER },
    batchRecords: 50,
    handlerMs: 8000,
  },
];
const BATCH_PAUSE_MS = 300;
const ROUNDS_PER_CLUSTER = 6;

/** Performs a combined run, and leaves no process running. A violation is reported in `run.failure`. */
export async function runCombined(run: Run, options: ChaosOptions): Promise<void> {
  const chosen = options.faults.filter((kind) => PARTIAL_KINDS.includes(kind));
  const { kinds, failingDisk } = await availableFaults(chosen, run.folder, run.say);
  await using network = await Network.start();
  await using members = await Members.create(run, { network, failingDisk });
  await new Combined(run, members, { ...options, faults: kinds }).run().catch(run.fail);
  run.end();
}

class Combined {
  readonly #run: Run;
  readonly #members: Members;
  readonly #options: ChaosOptions;
  readonly #seeded: Seeded;
  readonly #partial: PartialFailures;
  readonly #streams: readonly Stream[];
  readonly #overwriters: readonly Overwriter[];
  readonly #secrets: Secrets;
  readonly #backups: string;

  constructor(run: Run, members: Members, options: ChaosOptions) {
    const { client } = members;
    this.#run = run;
    this.#members = members;
    this.#options = options;
    this.#seeded = new Seeded(options.seed);
    this.#partial = new PartialFailures(run, members, {
      kinds: options.faults,
      isOneOfEach: options.schedule === 'one-of-each',
      seeded: this.#seeded,
    });
    this.#streams = PLANS.map((plan) => new Stream(run, client, plan));
    this.#overwriters = Array.from({ length: options.clients }, (_, i) => new Overwriter(client, i));
    this.#secrets = new Secrets(run, client);
    this.#backups = join(run.folder, 'backups');
  }

  async run(): Promise<void> {
    const endMs = performance.now() + 1000 * this.#options.seconds;
    await this.#members.found();
    for (const stream of this.#streams) await stream.create();
    for (const stream of this.#streams) stream.consume().catch(this.#run.fail);
    for (;;) {
      const faults = await this.#faults();
      const writers = [
        ...this.#streams.map((stream) => this.#repeat(() => stream.writeBatch(), BATCH_PAUSE_MS)),
        // More clients also write faster, up to a load that leaves the nodes no idle moment.
        ...this.#overwriters.map((one, i) => this.#repeat(() => one.writeBatch(), BATCH_PAUSE_MS / (i + 1))),
      ];
      let rounds = 0;
      do await this.#round(faults);
      while (++rounds < ROUNDS_PER_CLUSTER && performance.now() < endMs);
      await Promise.all(writers.map((stop) => stop()));
      if (performance.now() >= endMs) return;
      await this.#replaceCluster();
    }
  }

  /**
   * Creates the fault injector. Its victim, whose data gets corrupted, is the node that readers of one partition
   * prefer.
   */
  async #faults(): Promise<Faults> {
    const { client, founders: nodes } = this.#members;
    const name = this.#seeded.of(['logs', 'logs', 'held']);
    const details = await this.#run.until('a partition', () => client.partition(name).details());
    const victim = nodes.find(({ id }) => id === details?.primaries[0]) as ServedNode;
    return new Faults(this.#run, { nodes, victim, seeded: this.#seeded, partial: this.#partial });
  }

  async #round(faults: Faults): Promise<void> {
    const [members, streams] = [this.#members, this.#streams];
    await members.planChange();
    for (const stream of streams) stream.isHurried = false;
    const beside = [
      this.#repeat(() => members.advance().catch(() => {}), this.#seeded.between(500, 10_000)),
      this.#repeat(() => this.#backUp().catch(() => this.#run.count('backups failed')), 10_000),
      ...streams.map((stream) => this.#repeat(() => stream.checkSearch(), 7000)),
      this.#repeat(() => this.#secrets.step(), BATCH_PAUSE_MS),
      this.#repeat(() => this.#secrets.tryWipe(), 3000),
    ];
    await faults.round();
    const stopped = Promise.all(beside.map((stop) => stop()));
    // Flip bits last, so that consumers meet the corruption before a search or backup has repaired it.
    await faults.flip();
    this.#run.say('the faults have stopped');
    for (const stream of streams) stream.isHurried = true;
    await members.healthy();
    // The old client may not have reconnected to the victim yet.
    await using client = createClient({ nodes: members.founders.map(({ url }) => url) });
    await Promise.all([members.finishChange(), ...streams.map((stream) => stream.checkNewConsumer(client))]);
    await this.#run.until('a backup and a search to end', () => stopped);
    await this.#secrets.checkDisks(members.dataDirs);
    await this.#checkAll();
    this.#run.count('rounds');
  }

  async #checkAll(): Promise<void> {
    const run = this.#run;
    const before = this.#streams.map((stream) => ({ stream, acknowledged: stream.acknowledged }));
    const checkers = this.#overwriters.map((one) => one.checker(run));
    const checkContents = async (client: Client): Promise<void> => {
      for (const { stream, acknowledged } of before) await stream.checkScan(acknowledged, client);
      for (const check of checkers) await check(client);
      await this.#secrets.checkScan(client);
    };
    await using copy = new ServedNode(run, { id: 'copy', port: await freePort() });
    await Promise.all([copy.start(), run.until('a backup', () => this.#backUp())]);
    await using client = createClient({ nodes: [copy.url] });
    await this.#restore(client);
    await checkContents(client);
    for (const { stream } of before) await stream.checkSearch();
    await checkContents(this.#members.client);
    for (const { stream, acknowledged } of before) await stream.checkProgress(acknowledged);
  }

  /**
   * Backs up the cluster, destroys it, and restores the backup into a new one. The client and its consumers keep
   * running, and later backups go to the same location.
   */
  async #replaceCluster(): Promise<void> {
    const run = this.#run;
    run.say('the cluster is lost, and restored from its backup');
    rmSync(this.#backups, { recursive: true });
    await run.until('a backup', () => this.#backUp());
    await this.#members.found();
    await this.#restore(this.#members.client);
    run.count('clusters replaced');
  }

  async #backUp(): Promise<void> {
    await backupCluster(this.#members.client, { to: this.#backups, signal: this.#run.signal });
    this.#run.count('backups');
  }

  async #restore(client: Client): Promise<void> {
    await this.#run.until('a restore', () =>
      restoreCluster(client, { from: this.#backups, retention: true, signal: this.#run.signal }),
    );
  }

  /**
   * Runs a step repeatedly, with pauses. Returns a function that stops the loop and waits for the step in flight. A
   * rejected step fails the run.
   */
  #repeat(step: () => Promise<void>, pauseMs: number): () => Promise<void> {
    let isStopped = false;
    let inFlight: Promise<void> | undefined;
    const loop = async (): Promise<void> => {
      for (await this.#run.pause(pauseMs); !isStopped; await this.#run.pause(pauseMs)) {
        inFlight = step().catch(this.#run.fail);
        await inFlight;
      }
    };
    loop().catch(this.#run.fail);
    return async () => {
      isStopped = true;
      await inFlight;
    };
  }
}
