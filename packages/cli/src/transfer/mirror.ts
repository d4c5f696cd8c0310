/** `mendlog mirror`: copies partitions to Kafka or S3 until it is stopped. */
import { setFlagsFromString } from 'node:v8';
import type { Client } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { allowsPartition } from '@mendlog/core/cluster';
import { type KafkaOptions, mirror } from '@mendlog/transfer';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { listed } from '../flags/value-parsers.ts';
import { counted } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { safeText } from '../terminal/terminal-text.ts';

export interface MirrorCommandOptions extends ClusterOptions {
  readonly to: string;
  readonly name?: string;
  readonly batchWait?: number;
  readonly deadLetter?: string;
  readonly skipMissing?: boolean;
  readonly tls?: boolean;
  readonly sasl?: NonNullable<KafkaOptions['sasl']>['mechanism'];
}

/** How long an identical warning is suppressed. When the target is down, all partitions fail with the same error. */
const REPEAT_MS = 10_000;

export async function runMirror(
  patterns: string,
  options: MirrorCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const { to, name, batchWait: batchWaitMs, deadLetter } = options;
  if (to.startsWith('s3://') && (options.tls || options.sasl))
    throw new MendlogError(
      'BAD_CONFIG',
      '--tls and --sasl are for Kafka: S3 uses TLS if its endpoint is https',
    );
  // On a large machine, V8 would let garbage grow to several times the batches in memory.
  setFlagsFromString('--heap-growing-percent=30');
  // Optimize for memory only with S3, whose batches are larger. The Kafka client makes so many short-lived buffers that
  // this flag would halve its rate.
  if (to.startsWith('s3://')) setFlagsFromString('--optimize-for-size');
  const kafka = { tls: options.tls, sasl: saslOf(options) };
  await using cluster = await connectCluster(options, signal);
  const printer = new MessagePrinter(process.stderr);
  let last = { text: '', atMs: 0 };
  const warn = (text: string): void => {
    if (text === last.text && performance.now() - last.atMs < REPEAT_MS) return;
    last = { text, atMs: performance.now() };
    printer.say(`warning: ${safeText(text)}`);
  };
  let total = 0;
  await mirror(cluster.client, listed(patterns), {
    ...{ to, name, batchWaitMs, deadLetter, kafka, signal },
    onStart(started) {
      printer.say(`mirroring ${patterns} to ${safeText(to)}, as the consumer ${started.name}`);
      // The mirror itself reports a cluster that does not respond.
      unmatched(cluster.client, listed(patterns), signal).then(
        (missing) => missing.length > 0 && warn(`no partition matches ${missing.join(', ')} yet`),
        () => {},
      );
    },
    onError: ({ message }) => warn(message),
    ...(options.skipMissing && {
      onGap: (gap) =>
        warn(
          `a ${gap.cause} of ${gap.partition} may have removed records ${gap.from} to ${gap.to} before they were mirrored`,
        ),
      onLost: ({ partition, version }) =>
        warn(`record ${version} of ${partition} is corrupt on all replicas, and was not mirrored`),
    }),
    onWritten({ records }) {
      total += records;
      printer.progress(`${counted(total, 'record')} mirrored`);
    },
  }).catch((cause: unknown) => {
    if (!(cause instanceof MendlogError) || cause.code !== 'RECORDS_MISSED') throw cause;
    const message = cause.message.replace(/pass on(Gap|Lost)/, 'pass --skip-missing');
    throw new MendlogError(cause.code, message, { cause, details: cause.details });
  });
  printer.say(`${counted(total, 'record')} mirrored`);
}

async function unmatched(
  client: Client,
  patterns: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  let left = patterns;
  for await (const { name } of client.partitions({ signal }))
    left = left.filter((pattern) => !allowsPartition({ read: [pattern] }, 'read', name));
  return left;
}

/**
 * Returns Kafka's SASL options. The credentials come from the environment, since other users can read a command line.
 */
function saslOf({ sasl: mechanism }: MirrorCommandOptions): KafkaOptions['sasl'] {
  if (mechanism === undefined) return undefined;
  const { KAFKA_USERNAME: username, KAFKA_PASSWORD: password } = process.env;
  if (username && password) return { mechanism, username, password };
  throw new MendlogError('BAD_CONFIG', '--sasl needs the variables KAFKA_USERNAME and KAFKA_PASSWORD');
}
