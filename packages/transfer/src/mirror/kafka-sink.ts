/** Writes records to one Kafka topic, with an idempotent producer and `acks=all`. */
import { createHash } from 'node:crypto';
import type { ConnectionOptions } from 'node:tls';
import { MendlogError, messageOf } from '@mendlog/core';
import type * as Kafka from '@platformatic/kafka';
import { optionalPackage } from '../optional-package.ts';
import { neverAccepted, type Sink, type SinkRecord } from './sink.ts';

export interface KafkaOptions {
  /** Enables TLS. `true` trusts the machine's CAs and those in NODE_EXTRA_CA_CERTS. */
  readonly tls?: boolean | ConnectionOptions | undefined;
  readonly sasl?:
    | {
        readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
        readonly username: string;
        readonly password: string;
      }
    | undefined;
}

type Producer = Kafka.Producer<Buffer, Buffer, Buffer, Buffer>;

const LOCATION = /^kafka:\/\/((?:[\w.[\]:-]+:\d{1,5},?)+)\/([\w.-]{1,249})$/;
/** The target size of a request: half of Kafka's default `max.message.bytes`, which applies to a whole batch. */
const REQUEST_BYTES = 512 * 1024;
/** About what a message takes besides its key, its value and the partition's name. */
const MESSAGE_BYTES = 80;
/**
 * The largest time difference from the first message of a request. The Kafka client encodes a message's time wrongly if
 * it is 2^31 ms or more from that of the first in its batch.
 */
const TIME_DISTANCE_MS_MAX = 2 ** 30 - 1;
/** The broker's errors about the messages themselves, which no retry changes. */
const REFUSALS = ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE', 'INVALID_RECORD', 'INVALID_TIMESTAMP'];
const CLOSED = 'Connection closed (if this repeats, check whether the listener needs TLS or SASL)';
const RETRIES = { retries: 2, retryDelay: 200, timeout: 15_000, requestTimeout: 20_000 };
const [PARTITION_HEADER, VERSION_HEADER] = [Buffer.from('mendlog-partition'), Buffer.from('mendlog-version')];
const UID_HEADER = Buffer.from('mendlog-uid');

export class KafkaSink implements Sink {
  readonly batch = { batchRecordsMax: 1000, batchBytesMax: REQUEST_BYTES / 2, batchWaitMs: 0 };
  readonly #location: string;
  readonly #topic: string;
  readonly #connect: () => Producer;
  #producer: Producer | undefined;
  /** The most recently queued write. Writes run one at a time, because the idempotent producer numbers its messages. */
  #lastSend: Promise<unknown> = Promise.resolve();
  #requestBytes = REQUEST_BYTES;
  /**
   * For each blocked partition, the version of the record that the broker refuses. That record is retried alone, or the
   * records sent with it could be duplicated.
   */
  readonly #refused = new Map<string, string>();

  /** Creates a sink for a `kafka://` location, without contacting a broker. Rejects with BAD_CONFIG. */
  static async open(location: string, options: KafkaOptions = {}): Promise<KafkaSink> {
    if (location.length > 2000 || !LOCATION.test(location))
      throw new MendlogError('BAD_CONFIG', 'a Kafka target must be kafka://host:port[,host:port...]/topic');
    return new KafkaSink(location, await optionalPackage('@platformatic/kafka', '2'), options);
  }

  private constructor(location: string, kafka: typeof Kafka, { tls, sasl }: KafkaOptions) {
    const [, brokers = '', topic = ''] = LOCATION.exec(location) ?? [];
    this.#location = location;
    this.#topic = topic;
    this.#connect = () =>
      new kafka.Producer({
        clientId: 'mendlog',
        bootstrapBrokers: brokers.split(',').filter((broker) => broker !== ''),
        idempotent: true,
        ...RETRIES,
        // The same partition for a key as the Java producer.
        partitioner: kafka.compatibilityPartitioner,
        ...(tls && { tls: tls === true ? {} : tls, tlsServerName: true }),
        ...(sasl && { sasl }),
      });
  }

  write(partition: string, records: readonly SinkRecord[], signal: AbortSignal): Promise<number> {
    const sending = this.#lastSend.then(() => this.#write(partition, records, signal));
    this.#lastSend = sending.catch(() => undefined);
    return sending;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const producer = this.#producer;
    this.#producer = undefined;
    await producer?.close().catch(() => undefined);
  }

  /**
   * Sends as many of the first records as fit in a request, and resolves to their number. Halves a request that the
   * broker refuses, until it is accepted or has only the offending record.
   */
  async #write(partition: string, records: readonly SinkRecord[], signal: AbortSignal): Promise<number> {
    const bytesOf = ({ key = '', value }: SinkRecord) =>
      MESSAGE_BYTES + partition.length + key.length + (value?.length ?? 0);
    const first = records[0] as SinkRecord;
    const candidates = this.#refused.get(partition) === first.version ? [first] : records;
    for (let bytesMax = this.#requestBytes; ;) {
      signal.throwIfAborted();
      let [count, bytes] = [0, 0];
      for (const record of candidates) {
        if (Math.abs(record.timeMs - first.timeMs) > TIME_DISTANCE_MS_MAX) break;
        if (count > 0 && bytes + bytesOf(record) > bytesMax) break;
        bytes += bytesOf(record);
        count++;
      }
      try {
        this.#producer ??= this.#connect();
        await this.#producer.send({ messages: this.#messagesOf(partition, records.slice(0, count)) });
        // After a smaller request has succeeded, the size recovers slowly.
        this.#requestBytes = Math.min(REQUEST_BYTES, bytesMax * 1.01);
        this.#refused.delete(partition);
        return count;
      } catch (cause) {
        // Discard the producer. The broker would mistake the next request for a repeat of this one if it had the same
        // sequence numbers.
        await this[Symbol.asyncDispose]();
        const causes = causesOf(cause);
        const refusal = causes.find((one) => REFUSALS.includes(String(Reflect.get(one, 'apiId'))));
        const why = [...new Set(causes.map(messageOf))].join(' ').replace('Connection closed', CLOSED);
        if (refusal === undefined)
          throw new MendlogError('UNREACHABLE', `cannot write to ${this.#location}: ${why}`, { cause });
        if (count === 1) {
          this.#refused.set(partition, first.version);
          throw neverAccepted(partition, first, refusal.message);
        }
        bytesMax = bytes / 2;
      }
    }
  }

  #messagesOf(
    partition: string,
    records: readonly SinkRecord[],
  ): Kafka.MessageToProduce<Buffer, Buffer, Buffer, Buffer>[] {
    const topic = this.#topic;
    const name = Buffer.from(partition);
    // Records without a key stay together, and so in order.
    const keyless = createHash('sha256').update(name).digest().readUInt16BE();
    return records.map(({ version, uid, timeMs, key, value }) => {
      const headers = new Map([
        [PARTITION_HEADER, name],
        [VERSION_HEADER, Buffer.from(version, 'latin1')],
        [UID_HEADER, Buffer.from(uid, 'latin1')],
      ]);
      const timestamp = BigInt(timeMs);
      if (value === undefined) return { topic, key: Buffer.from(key ?? ''), headers, timestamp };
      const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
      return key === undefined
        ? { topic, partition: keyless, value: bytes, headers, timestamp }
        : { topic, key: Buffer.from(key), value: bytes, headers, timestamp };
    });
  }
}

/** Returns the underlying errors, which the Kafka client wraps once for each attempt and broker. */
function causesOf(thrown: unknown): Error[] {
  if (thrown instanceof AggregateError) return thrown.errors.flatMap(causesOf);
  return thrown instanceof Error ? [thrown, ...causesOf(thrown.cause)] : [];
}
