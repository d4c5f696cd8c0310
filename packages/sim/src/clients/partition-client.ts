/**
 * One client that creates, configures and drops partitions, writes to them and reads them, through random nodes.
 *
 * Whichever node coordinates a read, whatever it has heard of the partition: what was acknowledged before is found, unless the
 * partition has been dropped since.
 */
import {
  type Caller,
  type ErrorCode,
  encodeDraft,
  formatVersion,
  frameVersion,
  type KeyOutcome,
  type PartitionOptions,
  type PartitionSettings,
  packItems,
  type RangeOutcome,
  VERSION_LOWEST,
  type Version,
  type WriteOutcome,
} from '@mendlog/core';
import {
  type ClusterContext,
  type EntryOutcome,
  nodeOf,
  type PartitionChange,
  type SimulatedNode,
  type WrittenRecord,
} from '../node/cluster-context.js';
import { serveChange, serveRead, serveScan, serveWrite } from '../node/frontend.js';
import type { Answer } from '../world/network.js';
import type { RunHistory } from './history-of-run.js';
import { outcomeOf } from './outcome-of.js';
import { callerFor } from './patience.js';
import { RunClient } from './run-client.js';
import { walkScan } from './scan-walk.js';

/** With these no node has begun the change. */
const NOT_ASKED: ReadonlySet<ErrorCode> = new Set(['UNREACHABLE', 'OVERLOADED']);

const encoder = new TextEncoder();
/** Each client has a range of its own. */
const VALUES_MAX = 100_000;

export class PartitionClient extends RunClient {
  readonly id: string;
  readonly #number: number;
  readonly #context: ClusterContext;
  readonly #history: RunHistory;
  #values = 0;
  #isDone = false;

  constructor(number: number, context: ClusterContext, history: RunHistory) {
    super();
    this.id = `client ${number}`;
    this.#number = number;
    this.#context = context;
    this.#history = history;
  }

  /** Every partition takes records again, whatever has become of it. Once: replicas are synced afterwards. */
  readAll(): void {
    if (this.#isDone) return;
    this.#isDone = true;
    for (const partition of this.#context.scenario.partitions) this.#write(partition);
  }

  scanAll(): void {
    for (const partition of this.#context.scenario.partitions) this.#scan(partition);
  }

  protected proceed(): void {
    const { random, scheduler, scenario } = this.#context;
    scheduler.after(1 + random.below(scenario.thinkUsMax), () => {
      if (!this.isStopped) this.#operate(random.of(scenario.partitions));
    });
  }

  #operate(partition: string): void {
    const weights = { write: 30, get: 20, scan: 15, create: 25, configure: 15, drop: 15 };
    switch (this.#context.random.weighted(weights)) {
      case 'write':
        this.#write(partition);
        break;
      case 'get':
        this.#get(partition);
        break;
      case 'scan':
        this.#scan(partition);
        break;
      case 'create':
        this.#change({ change: 'create', partition, options: this.#options() });
        break;
      case 'configure':
        this.#change({ change: 'configure', partition, settings: this.#settings() });
        break;
      case 'drop':
        this.#change({ change: 'drop', partition });
        break;
    }
  }

  #options(): PartitionOptions {
    const { random, scenario } = this.#context;
    const replicationFactor = random.chance(0.2) ? undefined : random.between(1, scenario.nodeIds.length);
    return { replicationFactor, ...this.#settings() };
  }

  /** No two are the same: whoever sees one knows whose it is. Nothing is trimmed by them here. */
  #settings(): PartitionSettings {
    return { retention: { maxRecords: VALUES_MAX * this.#number + this.#values++ } };
  }

  #change(change: PartitionChange): void {
    const { counts, trace } = this.#context;
    this.#send<EntryOutcome>(
      (node, answer) => serveChange(node, change, answer),
      (answer) => {
        const isNowhere = !answer.ok && NOT_ASKED.has(answer.error.code);
        const outcome = answer.ok ? answer.value : isNowhere ? 'unreached' : 'unknown';
        if (outcome === 'changed') counts.changes += 1;
        if (outcome === 'unknown') counts.changesUnknown += 1;
        trace.note(this.id, `${change.change} ${change.partition}: ${outcome}`);
        this.proceed();
      },
    );
  }

  /** Every other record has a key, which no other one has. */
  #write(partition: string): void {
    const value = `${this.#number}.${this.#values++}`;
    const key = this.#context.random.chance(0.5) ? value : null;
    const begun = this.#history.begin({
      client: this.#number,
      op: key === null ? 'append' : 'put',
      partition,
      key,
      value,
      isRetried: false,
    });
    const draft = { value: encoder.encode(value), ...(key === null ? {} : { key }) };
    const group = packItems(partition, [encodeDraft(draft)]);
    this.#send<WriteOutcome>(
      (node, answer) =>
        serveWrite(node, { group, level: 'QUORUM', order: 'real-time', caller: this.#caller() }, answer),
      (answer) => {
        const outcome = outcomeOf(answer);
        if (answer.ok && answer.value.ok) {
          const { firstCounter: counter, origin } = answer.value;
          this.#history.end(begun, { outcome, version: { counter, origin } });
        } else this.#history.end(begun, { outcome });
        this.proceed();
      },
    );
  }

  #get(partition: string): void {
    const { catalogWatch, random } = this.#context;
    const written = catalogWatch.recordsOf(partition).filter(({ key }) => key !== undefined);
    const record = written.length === 0 ? undefined : random.of(written);
    if (record?.key === undefined) {
      this.#scan(partition);
      return;
    }
    const questions = [{ partition, key: record.key }];
    const repair = random.of(['blocking', 'async', 'off'] as const);
    this.#send<KeyOutcome[]>(
      (node, answer) =>
        serveRead(node, { questions, level: 'QUORUM', repair, caller: this.#caller() }, answer),
      (answer) => {
        const [outcome] = answer.ok ? answer.value : [];
        if (outcome?.ok === true)
          this.#expectSeen(
            partition,
            [record],
            outcome.frame === undefined ? [] : [frameVersion(outcome.frame)],
          );
        this.proceed();
      },
    );
  }

  /** Page after page, each through another node. */
  #scan(partition: string): void {
    const { catalogWatch, random } = this.#context;
    const { scanCounts } = this.#history;
    const before = catalogWatch.recordsOf(partition);
    const repair = random.of(['blocking', 'async', 'off'] as const);
    const plan = {
      from: VERSION_LOWEST,
      pageRecords: random.of([3, 20, 1000]),
      descending: random.chance(0.5),
    };
    walkScan(
      plan,
      (range, told) =>
        this.#send<RangeOutcome>(
          (node, answer) =>
            serveScan(node, { partition, range, level: 'QUORUM', repair, caller: this.#caller() }, answer),
          told,
        ),
      (scanned) => {
        if (scanned === undefined) scanCounts.fail++;
        else scanCounts.ok++;
        if (scanned !== undefined)
          this.#expectSeen(
            partition,
            before,
            scanned.records.map(({ version }) => version),
          );
        this.proceed();
      },
    );
  }

  /** Of what was acknowledged before the read began. */
  #expectSeen(partition: string, before: readonly WrittenRecord[], found: readonly Version[]): void {
    const { catalogWatch, monitor } = this.#context;
    const seen = new Set(found.map(formatVersion));
    const kept = new Set(catalogWatch.recordsOf(partition));
    const missed = before.find((record) => kept.has(record) && !seen.has(formatVersion(record.version)));
    if (missed === undefined) return;
    const record = `${partition}/${formatVersion(missed.version)}`;
    monitor.violated('I3', `${record} was acknowledged, and a quorum read that began later misses it`, [
      partition,
    ]);
  }

  #caller(): Caller {
    const { scheduler, scenario } = this.#context;
    return callerFor(scheduler, scenario.clientTimeoutUs);
  }

  #send<Value>(
    serve: (node: SimulatedNode, answer: (answer: Answer<Value>) => void) => void,
    done: (answer: Answer<Value>) => void,
  ): void {
    const { network, random, scenario } = this.#context;
    const to = nodeOf(this.#context, random.of(scenario.nodeIds));
    // A change has more rounds than a write.
    const timeoutUs = 4 * scenario.writeTimeoutUs;
    network.call<SimulatedNode, Value>({ from: this, to, timeoutUs, serve, done });
  }
}
