/** Mirrors partitions to Kafka or S3. Each partition has a consumer of the mirror's name, which writes to the sink. */
import type { LostRecord } from '@mendlog/client';
import { bytesCodec, type Client, type TailGap } from '@mendlog/client';
import { checkNames, namesOf, poolOf } from '@mendlog/client/internal';
import { MendlogError, messageOf, toMendlogError } from '@mendlog/core';
import { allowsPartition, isPartitionPattern } from '@mendlog/core/cluster';
import { checkConsumerName, checkDeadLetter, deadLetterKey } from '@mendlog/core/logs';
import { sha256Of } from '../backup/chunks.js';
import { type S3Options, S3Store } from '../stores/s3-store.js';
import { ArchiveSink } from './archive-sink.js';
import { type KafkaOptions, KafkaSink } from './kafka-sink.js';
import { PartitionSlots, type Slot } from './partition-slots.js';
import { isNeverAccepted, type Sink, type SinkRecord } from './sink.js';

export interface MirrorOptions {
  /** `kafka://host:port[,host:port...]/topic` or `s3://bucket/prefix`. */
  readonly to: string;
  /** The name of its consumers. The default is derived from `to`, so that each target gets all records. */
  readonly name?: string | undefined;
  /** How long a batch waits for more records. Defaults to 0 for Kafka, and to 30,000 for S3. */
  readonly batchWaitMs?: number | undefined;
  /** The partition for records that the target can never accept. Without it, their partition waits. */
  readonly deadLetter?: string | undefined;
  /** How to connect to Kafka. */
  readonly kafka?: KafkaOptions | undefined;
  /** How to connect to S3. */
  readonly s3?: S3Options | undefined;
  /** Stops the mirror, which then resolves. */
  readonly signal?: AbortSignal | undefined;
  /** Called with each error that the mirror retries or sets aside. By default, Node.js prints a warning. */
  readonly onError?: ((error: MendlogError) => void) | undefined;
  /** Called when a trim or purge has removed records that were not mirrored. By default, Node.js prints a warning. */
  readonly onGap?: ((gap: TailGap) => void) | undefined;
  /** Called for each record of which no replica has an intact copy. By default, Node.js prints a warning. */
  readonly onLost?: ((record: LostRecord) => void) | undefined;
  /** Called once the options are checked, with the name of the consumers. */
  readonly onStart?: ((started: { readonly name: string }) => void) | undefined;
  /** Called when the target has acknowledged records. */
  readonly onWritten?:
    | ((written: { readonly partition: string; readonly records: number }) => void)
    | undefined;
}

const OPTION_NAMES = namesOf<MirrorOptions>({
  to: true,
  name: true,
  batchWaitMs: true,
  deadLetter: true,
  kafka: true,
  s3: true,
  signal: true,
  onError: true,
  onGap: true,
  onLost: true,
  onStart: true,
  onWritten: true,
});

const DISCOVERY_MS = 2000;
/** The clients take over a minute to give up on a target that has gone silent. */
const SILENCE_MS = 15_000;
/** Well below the time for which a partition that has not caught up keeps its slot. */
const SHARED_WAIT_MS_MAX = 3000;

/**
 * Mirrors partitions to Kafka or S3. Copies every record of the matching partitions, including later ones, at
 * least once. `partitions` are names or `prefix*` patterns. It waits out outages of the cluster and the
 * target, and rejects only with BAD_CONFIG, BAD_REQUEST, UNAUTHORIZED, FORBIDDEN, TOO_LARGE or CLOSED, or if
 * it cannot commit when it stops.
 */
export async function mirror(
  client: Client,
  partitions: string | readonly string[],
  options: MirrorOptions,
): Promise<void> {
  checkNames('mirror', options, OPTION_NAMES);
  const patterns = [partitions].flat();
  if (
    patterns.length === 0 ||
    !patterns.every((pattern) => typeof pattern === 'string' && isPartitionPattern(pattern))
  )
    throw new MendlogError(
      'BAD_REQUEST',
      'expected partition names, or prefixes followed by *, such as api*',
    );
  if (options.deadLetter !== undefined) checkDeadLetter(options.deadLetter);
  await using sink = await openSink(options);
  await new Mirror(client, sink, options).run(patterns);
}

async function openSink({ to, kafka, s3 }: MirrorOptions): Promise<Sink> {
  if (String(to).startsWith('kafka://')) return await KafkaSink.open(to, kafka);
  if (String(to).startsWith('s3://')) return new ArchiveSink(await S3Store.open(to, s3));
  throw new MendlogError('BAD_CONFIG', 'the target must be kafka://host:port/topic or s3://bucket/prefix');
}

class Mirror {
  readonly #client: Client;
  readonly #sink: Sink;
  readonly #options: MirrorOptions;
  readonly #name: string;
  readonly #ended = new AbortController();
  readonly #failures: unknown[] = [];
  /**
   * For each partition that lost its slot in the middle of a batch, how many records the target had accepted. These
   * form its next batch, so that they are committed instead of being sent again with every slot.
   */
  readonly #accepted = new Map<string, number>();
  /** Partitions that match a pattern, and that the token can see but not read. */
  readonly #forbidden = new Set<string>();

  constructor(client: Client, sink: Sink, options: MirrorOptions) {
    const { to, name = `${to.split(':')[0]}-${sha256Of(to).slice(0, 8)}` } = options;
    checkConsumerName(name);
    this.#client = client;
    this.#sink = sink;
    this.#options = options;
    this.#name = name;
  }

  async run(patterns: readonly string[]): Promise<void> {
    const { signal: given, deadLetter } = this.#options;
    const { signal } = this.#ended;
    const pool = poolOf(this.#client);
    const slots = new PartitionSlots((partition, slot) =>
      this.#follow(partition, slot).catch((thrown: unknown) => {
        if (toMendlogError(thrown).code !== 'FORBIDDEN' || patterns.includes(partition))
          return this.#fail(thrown);
        this.#forbidden.add(partition);
        slot.leave();
        this.#report(
          new MendlogError('FORBIDDEN', `${partition} is not mirrored: ${messageOf(thrown)}`, {
            cause: thrown,
          }),
        );
      }),
    );
    given?.addEventListener('abort', () => this.#ended.abort(), { signal });
    signal.addEventListener('abort', () => void slots.stop());
    this.#options.onStart?.({ name: this.#name });
    let wasFailing = false;
    while (!signal.aborted && given?.aborted !== true) {
      try {
        slots.follow(
          (await this.#matching(patterns)).filter(
            (name) => name !== deadLetter && !this.#forbidden.has(name),
          ),
        );
        wasFailing = false;
      } catch (thrown) {
        if (signal.aborted) break;
        const { code } = toMendlogError(thrown);
        if (code === 'UNAUTHORIZED' || (code === 'CLOSED' && pool.layout === undefined)) this.#fail(thrown);
        else if (!wasFailing) this.#report(thrown);
        wasFailing = true;
      }
      await pool.runtime.pause(DISCOVERY_MS, signal);
    }
    this.#ended.abort();
    await slots.stop();
    if (this.#failures.length > 0) throw this.#failures[0];
  }

  async #matching(patterns: readonly string[]): Promise<string[]> {
    const names = patterns.filter((pattern) => !pattern.endsWith('*'));
    if (names.length === patterns.length) return names;
    for await (const { name } of this.#client.partitions({ signal: this.#ended.signal }))
      if (allowsPartition({ read: patterns }, 'read', name)) names.push(name);
    return names;
  }

  async #follow(partition: string, slot: Slot): Promise<void> {
    const { batchWaitMs = this.#sink.batch.batchWaitMs, onGap, onLost } = this.#options;
    const accepted = this.#accepted.get(partition);
    this.#accepted.delete(partition);
    /** A retry has the same signal, and resumes where the last attempt failed. A new lease brings another batch. */
    let batch: { readonly signal?: AbortSignal; done: number } = { done: 0 };
    const handle = async (records: readonly SinkRecord[], signal: AbortSignal): Promise<void> => {
      if (batch.signal !== signal) batch = { signal, done: 0 };
      while (batch.done < records.length)
        batch.done += await this.#write(partition, records.slice(batch.done), signal);
      batch.done = 0;
      if (accepted !== undefined) slot.release();
    };
    await this.#client
      .partition(partition, { codec: bytesCodec })
      .consume(this.#name, (records, { signal }) => slot.busy(() => handle(records, signal)), {
        ...this.#sink.batch,
        ...(accepted !== undefined && { batchRecordsMax: accepted }),
        batchWaitMs: slot.isShared ? Math.min(batchWaitMs, SHARED_WAIT_MS_MAX) : batchWaitMs,
        signal: slot.signal,
        onError: this.#report,
        onGap,
        onLost,
        onCaughtUp: slot.done,
      })
      .catch((cause: unknown) => {
        // Making way for another partition needs no commit. A permanent error recurs with the next slot.
        if (!slot.signal.aborted || this.#ended.signal.aborted) throw cause;
        const { code, message } = toMendlogError(cause);
        this.#report(
          new MendlogError(code, `the last batch of ${partition} may be written again: ${message}`, {
            cause,
          }),
        );
      });
    if (batch.done > 0) this.#accepted.set(partition, batch.done);
  }

  /** Resolves to how many of the first records are written or set aside. */
  async #write(partition: string, records: readonly SinkRecord[], signal: AbortSignal): Promise<number> {
    const { to, deadLetter, onWritten } = this.#options;
    const silence = setTimeout(() => {
      this.#report(
        new MendlogError('UNREACHABLE', `a write to ${to} has been waiting for ${SILENCE_MS / 1000} s`),
      );
    }, SILENCE_MS);
    try {
      const count = await this.#sink.write(partition, records, signal).finally(() => clearTimeout(silence));
      onWritten?.({ partition, records: count });
      return count;
    } catch (thrown) {
      if (!isNeverAccepted(thrown)) throw thrown;
      const followedBy = (outcome: string) =>
        new MendlogError(thrown.code, `${thrown.message} ${outcome}`, { details: thrown.details });
      if (deadLetter === undefined)
        throw followedBy('Its partition waits until the target accepts it, or --dead-letter sets it aside.');
      const record = records[0] as SinkRecord;
      const key = deadLetterKey({ partition, consumer: this.#name }, record);
      const aside = this.#client.partition(deadLetter, { codec: bytesCodec });
      await aside.put(key, record.value ?? new Uint8Array(0), { consistency: 'QUORUM' });
      this.#report(followedBy(`It was set aside in ${deadLetter}.`));
      return 1;
    }
  }

  readonly #report = (thrown: unknown): void => {
    const error = toMendlogError(thrown);
    if (this.#options.onError !== undefined) this.#options.onError(error);
    else process.emitWarning(`mirror ${this.#name}: ${error.message}`, { code: 'MENDLOG_MIRROR' });
  };

  readonly #fail = (thrown: unknown): void => {
    this.#failures.push(thrown);
    this.#ended.abort();
  };
}
