/**
 * A client of one serial partition, whose calls never reject. They go to the partition's monitor, and into the history:
 * each write of a call as a put, delete or append, and a conflict as a get of the version that it names.
 */
import {
  type AtomicWrite,
  type Client,
  type Partition,
  textCodec,
  type WriteOptions,
  type WriteResult,
} from '@mendlog/client';
import { type ErrorDetails, formatVersion, frameVersion, toMendlogError } from '@mendlog/core';
import { isExpected, outcomeOf } from '../history/error-outcome.ts';
import type { Operation } from '../history/history-line.ts';
import type { SerialCall, SerialEnding, SerialRequest, SerialWrite } from '../invariants/serial-call.ts';
import type { SerialMonitor } from '../invariants/serial-monitor.ts';
import { kindOfPartition } from '../scenario.ts';
import { versionOf } from './recorder.ts';
import { snapshotFrames } from './snapshot-pages.ts';
import type { WorkloadContext } from './workload.ts';

type How = Pick<WriteOptions, 'consistency' | 'signal'>;
type Ending = SerialEnding & { readonly conflict?: ErrorDetails };

/** When a call began, and how far the partition was known to be published by then. */
interface Beginning {
  readonly start: number;
  readonly publishedTo: number;
}

export class SerialClient {
  readonly partition: Partition<string>;
  /** The version of each key that this client saw last, or null if the key was absent. */
  readonly versions = new Map<string, string | null>();
  /** The highest head that this client has seen. */
  lastHead = 0;
  readonly #client: Client;
  readonly #number: number;
  readonly #context: WorkloadContext;
  readonly #monitor: SerialMonitor;
  #values = 0;

  constructor(number: number, { client, name }: { client: Client; name: string }, context: WorkloadContext) {
    const partition = client.partition(name, { codec: textCodec });
    const monitor = context.monitors.serial.get(partition.name);
    if (monitor === undefined) throw new TypeError(`${partition.name} is no serial partition of the run`);
    this.partition = partition;
    this.#client = client;
    this.#number = number;
    this.#context = context;
    this.#monitor = monitor;
  }

  newValue(): string {
    return `${this.partition.name[0]}${this.#number}.${++this.#values}`;
  }

  /** Sends a request through the simplest method that can express it. */
  async write(request: SerialRequest, how: How = {}): Promise<SerialCall> {
    const beginning = this.#begin(request);
    const ending = await this.#attempt(() => this.#send(request, how));
    return this.#addWrites(request, this.#end(request, beginning, ending));
  }

  /** Sends a request with an idempotency key again. Its writes are already in the history. */
  async repeat(request: SerialRequest, how: How = {}): Promise<SerialCall> {
    return this.#end(request, this.#begin(request), await this.#attempt(() => this.#send(request, how)));
  }

  /** Each call of the function that `modify()` applies ends one conditional put, and begins the next. */
  async modify(key: string, how: How = {}): Promise<Ending['outcome']> {
    let last: { request: SerialRequest; beginning: Beginning } | undefined;
    let isOver = false;
    const end = (ending: Ending): void => {
      if (last) this.#addWrites(last.request, this.#end(last.request, last.beginning, ending));
    };
    const change = (found: string | undefined): string => {
      const value = this.newValue();
      if (isOver) return value;
      end({ outcome: 'fail' });
      const expected = found === undefined ? null : (this.#monitor.versionOf(found) ?? found);
      const request = { writes: [{ key, value, expected }], isModify: true };
      last = { request, beginning: this.#begin(request) };
      return value;
    };
    const ending = await this.#attempt(async () => [await this.partition.modify(key, change, how)]);
    isOver = true;
    end(ending);
    this.#context.cluster.world.count(`modify ${ending.outcome}`);
    return ending.outcome;
  }

  /** Resolves to undefined if the call fails. */
  async head(): Promise<number | undefined> {
    const request = { writes: [] };
    const beginning = this.#begin(request);
    // It can fail like a write, because a takeover writes to the register.
    const { outcome, result } = await this.#context.recorder.attempt('change', () => this.partition.head());
    this.#end(request, beginning, { outcome, head: result });
    return result;
  }

  /** Resolves to whether the get succeeded. */
  async get(key: string): Promise<boolean> {
    const beginning = this.#begin();
    const { outcome, result } = await this.#context.recorder.attempt('get', () => this.partition.get(key));
    if (outcome === 'ok') this.#addRead(key, result, beginning);
    return outcome === 'ok';
  }

  /** Reads the head, and then the records or keys beside a write. Resolves to whether the reads succeeded. */
  async scan(write?: () => Promise<void>): Promise<boolean> {
    const head = await this.head();
    if (head === undefined) return false;
    const { cluster, recorder } = this.#context;
    const { name } = this.partition;
    const random = cluster.world.randomOf('snapshots');
    const kind = random.of(['scan', 'scan', 'to', 'entries', 'search'] as const);
    const reverse = kind !== 'entries' && kind !== 'search' && random.chance(0.5);
    const isPaged = (kind === 'scan' || kind === 'entries') && random.chance(0.5);
    const query = {
      after: random.chance(0.3) ? cluster.scenario.keys[0] : undefined,
      limit: isPaged ? undefined : random.below(3) || undefined,
    };
    const [to, keys] = [kind === 'to' ? head : undefined, kind === 'entries' ? query : undefined];
    const from = to ?? this.#monitor.publishedTo;
    const writing = cluster.world.scheduler.sleep(random.unit() * 5).then(write);
    const { outcome } = await recorder.attempt('scan', async () => {
      let found: string[];
      try {
        if (isPaged) {
          const frames = snapshotFrames(this.#client, name, { limit: keys ? 1 : 16, keys, reverse });
          found = await Array.fromAsync(frames, (frame) => formatVersion(frameVersion(frame)));
        } else if (kind === 'search') {
          const hits = await Array.fromAsync(
            this.#client.search(name, '', { codec: textCodec, onWarning() {} }),
          );
          found = hits.sort((a, b) => a.id - b.id).map(({ version }) => version);
        } else {
          const records = keys ? this.partition.entries(keys) : this.partition.scan({ to, reverse });
          found = await Array.fromAsync(records, ({ version }) => version);
        }
        cluster.world.count(`snapshot ${isPaged ? 'in pages' : `by ${kind}`}`);
      } catch (thrown) {
        // The nodes lose a snapshot with its owner.
        const mayConflict =
          isPaged || kind === 'search' || kind === 'to' || kindOfPartition(name) === 'trimmed';
        if (mayConflict && toMendlogError(thrown).code === 'CONFLICT') return;
        throw thrown;
      }
      if (keys === undefined) this.#monitor.scanned(head, new Set(found));
      this.#monitor.snapshotted({ found: reverse ? found.reverse() : found, from, to, keys });
    });
    await writing;
    return outcome === 'ok';
  }

  async #send({ writes, ifHead, idempotencyKey }: SerialRequest, how: How): Promise<WriteResult[]> {
    const { partition } = this;
    const atomic = writes.map((write) => atomicWriteOf(write, ifHead));
    const appends = atomic.flatMap((write) => ('append' in write ? write.append : []));
    const [write] = writes as [SerialWrite];
    const options = { ...how, ...(idempotencyKey && { idempotencyKey }) };
    const appendOptions = { ...options, ...(ifHead !== undefined && { ifHead }) };
    if (writes.length === 1 && write.key === null)
      return [await partition.append(write.value ?? '', appendOptions)];
    if (idempotencyKey !== undefined) return await partition.writeAll(atomic, options);
    if (appends.length === writes.length && ifHead !== undefined)
      return await partition.appendAll(appends, appendOptions);
    if (writes.length > 1 || write.key === null) return await partition.writeAll(atomic, options);
    const keyOptions = { ...how, ...conditionOf(write) };
    return [
      await (write.value === null
        ? partition.delete(write.key, keyOptions)
        : partition.put(write.key, write.value, keyOptions)),
    ];
  }

  async #attempt(send: () => Promise<readonly WriteResult[]>): Promise<Ending> {
    const { world } = this.#context.cluster;
    try {
      return { outcome: 'ok', versions: (await send()).map(({ version }) => versionOf(version)) };
    } catch (thrown) {
      const { code, message, details } = toMendlogError(thrown);
      if (code === 'CONFLICT')
        return { outcome: 'conflict', conflict: details, head: details.head as number | undefined };
      world.trace.note(`client${this.#number}`, `${this.partition.name}: ${code} ${message}`);
      // Only modify() reads, and its puts have ended with a conflict by then.
      if (code === 'READ_TIMEOUT' && message.startsWith('get')) return { outcome: 'fail' };
      if (!isExpected('put', code)) world.violated('I8', `a serial write fails with ${code}: ${message}`);
      return { outcome: outcomeOf('put', code) };
    }
  }

  #begin(request?: SerialRequest): Beginning {
    const { recorder, cluster } = this.#context;
    if (request && cluster.world.trace.isOn) this.#note(request, 'begins');
    return { start: recorder.instantNs(), publishedTo: this.#monitor.publishedTo };
  }

  #end(request: SerialRequest, beginning: Beginning, ending: Ending): SerialCall {
    const { recorder, cluster } = this.#context;
    const { conflict, outcome, versions, head } = ending;
    const call = { ...request, outcome, versions, head, start: beginning.start, end: recorder.instantNs() };
    if (cluster.world.trace.isOn) this.#note(request, JSON.stringify(ending));
    cluster.world.count(`${kindOf(request)} ${outcome}`);
    const write = request.writes[Number(conflict?.index)];
    if (write?.key) {
      const version = (conflict?.version ?? null) as string | null;
      const value = this.#monitor.conflicted(write, version);
      this.#addRead(
        write.key,
        version === null || value === null ? undefined : { version, value },
        beginning,
      );
    }
    this.#monitor.ended(call);
    this.lastHead = Math.max(this.lastHead, head ?? versions?.at(-1)?.counter ?? 0);
    return call;
  }

  #addWrites(request: SerialRequest, call: SerialCall): SerialCall {
    const { start, end, versions } = call;
    const outcome = call.outcome === 'conflict' ? 'fail' : call.outcome;
    // Any client may repeat a write with an idempotency key later, so it has no place among this client's writes (I27).
    const client = request.idempotencyKey === undefined ? this.#number : -start;
    for (const [i, { key, value }] of request.writes.entries()) {
      const op = key === null ? 'append' : value === null ? 'delete' : 'put';
      const version = versions?.[i] ?? null;
      this.#add({ client, op, key, value, version, start, end, outcome });
      if (key !== null && version !== null)
        this.versions.set(key, value === null ? null : formatVersion(version));
    }
    return call;
  }

  #addRead(key: string, found: { version: string; value: string } | undefined, beginning: Beginning): void {
    this.versions.set(key, found?.version ?? null);
    if (found === undefined && this.#monitor.mayBeTrimmed(key, beginning.publishedTo)) return;
    this.#add({
      client: this.#number,
      op: 'get',
      key,
      value: found?.value ?? null,
      version: found === undefined ? null : versionOf(found.version),
      start: beginning.start,
      end: this.#context.recorder.instantNs(),
      outcome: 'ok',
    });
  }

  #add(operation: Omit<Operation, 'partition'>): void {
    const { name: partition } = this.partition;
    this.#context.recorder.histories[kindOfPartition(partition)].add({ ...operation, partition });
  }

  #note({ writes, ifHead, idempotencyKey }: SerialRequest, text: string): void {
    const what = JSON.stringify({ writes, ifHead, idempotencyKey });
    this.#context.cluster.world.trace.note(
      `client${this.#number}`,
      `${this.partition.name} ${what}: ${text}`,
    );
  }
}

function kindOf({ writes, ifHead, idempotencyKey }: SerialRequest): string {
  if (idempotencyKey !== undefined) return 'keyed write';
  if (writes.length !== 1) return writes.length === 0 ? 'head' : 'atomic write';
  return ifHead === undefined && writes[0]?.expected === undefined ? 'plain write' : 'conditional write';
}

function conditionOf({ expected }: SerialWrite): { ifAbsent?: true; ifVersion?: string } {
  if (expected === undefined) return {};
  return expected === null ? { ifAbsent: true } : { ifVersion: expected };
}

export function atomicWriteOf(write: SerialWrite, ifHead: number | undefined): AtomicWrite<string> {
  const { key, value } = write;
  if (key === null) return { append: value ?? '', ...(ifHead !== undefined && { ifHead }) };
  return value === null ? { delete: key, ...conditionOf(write) } : { put: key, value, ...conditionOf(write) };
}
