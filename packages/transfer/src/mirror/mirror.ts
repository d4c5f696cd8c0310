/** Mirrors partitions to Kafka or S3. A consumer over the patterns, with the mirror's name, writes to the sink. */

import { bytesCodec, type Client, type LostRecord, type TailGap } from '@mendlog/client';
import { checkedPatterns, poolOf, putDeadLetter } from '@mendlog/client/internal';
import { checkNames, MendlogError, namesOf, toMendlogError } from '@mendlog/core';
import { checkConsumerName, checkDeadLetter } from '@mendlog/core/extensions';
import { sha256Of } from '../backup/chunks.ts';
import { S3_NAMES, type S3Options, S3Store } from '../stores/s3-store.ts';
import { ArchiveSink } from './archive-sink.ts';
import { type KafkaOptions, KafkaSink } from './kafka-sink.ts';
import { isNeverAccepted, type Sink, type SinkRecord } from './sink.ts';

export interface MirrorOptions {
  /** `kafka://host:port[,host:port...]/topic` or `s3://bucket/prefix`. */
  readonly to: string;
  /** The name of the mirror's consumer. The default is derived from `to` and any S3 endpoint, so that each target gets all records. */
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
  /**
   * Called when a trim or purge has removed records that were not mirrored. Without this callback, the mirror rejects
   * with RECORDS_MISSED.
   */
  readonly onGap?: ((gap: TailGap) => void) | undefined;
  /** Like `onGap`, for each record of which no replica has an intact copy. */
  readonly onLost?: ((record: LostRecord) => void) | undefined;
  /** Called once the options are checked, with the name of the consumer. */
  readonly onStart?: ((started: { readonly name: string }) => void) | undefined;
  /** Called when the target has acknowledged records. */
  readonly onWritten?:
    | ((written: { readonly partition: string; readonly records: number }) => void)
    | undefined;
}

const KAFKA_NAMES = namesOf<KafkaOptions>({ tls: true, sasl: true });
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

/**
 * How long a write may wait before it is reported to `onError`. The Kafka and S3 clients need more than a minute to
 * give up on a target that has gone silent.
 */
const SILENCE_MS = 15_000;

/**
 * Mirrors partitions to Kafka or S3. Copies every record of the matching partitions, including later ones, at
 * least once. `partitions` are names or `prefix*` patterns. It waits out outages of the cluster and the
 * target, and rejects only with BAD_CONFIG, BAD_REQUEST, UNAUTHORIZED, FORBIDDEN, TOO_LARGE, RECORDS_MISSED or
 * CLOSED, or if it cannot commit when it stops.
 */
export async function mirror(
  client: Client,
  partitions: string | readonly string[],
  options: MirrorOptions,
): Promise<void> {
  checkNames('mirror', options, OPTION_NAMES);
  const patterns = checkedPatterns(partitions);
  if (options.deadLetter !== undefined) checkDeadLetter(options.deadLetter);
  await using sink = await openSink(options);
  const { name = defaultNameOf(options, sink), batchWaitMs = sink.batch.batchWaitMs } = options;
  const { deadLetter, signal, onGap, onLost } = options;
  checkConsumerName(name);
  const report = (thrown: unknown): void => {
    const error = toMendlogError(thrown);
    if (options.onError !== undefined) options.onError(error);
    else process.emitWarning(`mirror ${name}: ${error.message}`, { code: 'MENDLOG_MIRROR' });
  };
  const writer = { client, sink, name, options, report };
  const except = deadLetter === undefined ? [] : [deadLetter];
  poolOf(client).expectOpen();
  options.onStart?.({ name });
  await client.consume(
    patterns,
    name,
    async (records, context) => {
      for (let done = 0; done < records.length;) {
        const count = await writeSome(writer, records.slice(done), context);
        context.markHandled(records.slice(done, done + count));
        done += count;
      }
    },
    { ...sink.batch, batchWaitMs, codec: bytesCodec, except, signal, onError: report, onGap, onLost },
  );
}

async function openSink({ to, kafka, s3 }: MirrorOptions): Promise<Sink> {
  checkNames('kafka', kafka ?? {}, KAFKA_NAMES);
  checkNames('s3', s3 ?? {}, S3_NAMES);
  if (String(to).startsWith('kafka://')) return await KafkaSink.open(to, kafka);
  if (String(to).startsWith('s3://')) return new ArchiveSink(await S3Store.open(to, s3));
  throw new MendlogError('BAD_CONFIG', 'the target must be kafka://host:port/topic or s3://bucket/prefix');
}

function defaultNameOf({ to }: MirrorOptions, { endpoint = '' }: Sink): string {
  const [scheme] = to.split(':');
  return `${scheme}-${sha256Of(endpoint + to).slice(0, 8)}`;
}

interface Writer {
  readonly client: Client;
  readonly sink: Sink;
  readonly name: string;
  readonly options: MirrorOptions;
  readonly report: (thrown: unknown) => void;
}

/**
 * Writes some of the first records to the sink, or moves the first to the dead-letter partition if the target can
 * never accept it. Resolves to the number of records handled.
 */
async function writeSome(
  { client, sink, name: consumer, options, report }: Writer,
  records: readonly SinkRecord[],
  { partition, signal }: { readonly partition: string; readonly signal: AbortSignal },
): Promise<number> {
  const { to, deadLetter, onWritten } = options;
  const silence = setTimeout(() => {
    report(new MendlogError('UNREACHABLE', `a write to ${to} has been waiting for ${SILENCE_MS / 1000} s`));
  }, SILENCE_MS);
  try {
    const count = await sink.write(partition, records, signal).finally(() => clearTimeout(silence));
    onWritten?.({ partition, records: count });
    return count;
  } catch (thrown) {
    if (!isNeverAccepted(thrown)) throw thrown;
    const followedBy = (outcome: string) =>
      new MendlogError(thrown.code, `${thrown.message} ${outcome}`, { details: thrown.details });
    if (deadLetter === undefined)
      throw followedBy('Its partition waits until the target accepts it, or --dead-letter sets it aside.');
    const record = records[0] as SinkRecord;
    const bytesOf = (name: string) => client.partition(name, { codec: bytesCodec });
    const isSetAside =
      (record.value === undefined ||
        (await bytesOf(partition).read(record.version, { consistency: 'QUORUM' }))) &&
      (await putDeadLetter({ partition, consumer, deadLetter, bytesOf }, record));
    // The consumer's retry reads the batch again if the record is gone.
    if (!isSetAside) throw followedBy('It was not set aside, because it has been removed since.');
    report(followedBy(`It was set aside in ${deadLetter}.`));
    return 1;
  }
}
