/**
 * A pino transport: `pino({ transport: { target: 'mendlog/pino', options: { nodes, partition } } })`.
 * pino runs it in a worker thread, and waits for it to close when the process exits.
 */
import { writeSync } from 'node:fs';
import type { Transform, Writable } from 'node:stream';
import {
  checkNames,
  checkPartitionName,
  draftOf,
  isSerialPartition,
  LIMITS,
  MendlogError,
  namesOf,
  tokenIdOf,
} from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import build from 'pino-abstract-transport';
import { batcherOf, type ClientOptions, createClientWithRetries, poolOf } from '../client.ts';
import { Spool } from './disk-spool.ts';
import { BACKOFF, LineShipper, type Target } from './line-shipper.ts';
import { Tenant } from './tenant.ts';

/** The `options` of the transport. */
export interface PinoTransportOptions extends Pick<ClientOptions, 'secret' | 'consistency'> {
  /** URLs of nodes or gateways. Defaults to the comma-separated list in MENDLOG_CLUSTER. */
  readonly nodes?: readonly string[] | undefined;
  /** The partition that receives the lines. Defaults to `logs`. */
  readonly partition?: string | undefined;
  /** The access token. Defaults to MENDLOG_TOKEN. */
  readonly token?: string | undefined;
  /**
   * Where lines wait until they are acknowledged, in a private subdirectory. Defaults to XDG_STATE_HOME or
   * `~/.local/state`, or to the temporary directory if that is not writable.
   * If a program ends with lines unsent, the next one with the same `partition` sends them, once. It needs the same
   * token, or the same prefix and one of the same `nodes`. After a kill in a container, that takes up to 35 seconds.
   * Lines that no program claims are deleted after 30 days.
   */
  readonly stateDir?: string | undefined;
  /** Memory and disk space for lines that are not yet acknowledged. Further lines are dropped. Defaults to 64 MiB. */
  readonly bufferBytesMax?: number | undefined;
  /**
   * How long `logger.flush()` and process exit wait for buffered lines to be acknowledged, up to 8000 milliseconds. If
   * unset, they wait 8000, but stop early if most nodes of a multi-node cluster have shut down gracefully.
   */
  readonly flushTimeoutMs?: number | undefined;
}

const OPTION_NAMES = new Set([
  ...namesOf<PinoTransportOptions>({
    nodes: true,
    partition: true,
    token: true,
    secret: true,
    consistency: true,
    stateDir: true,
    bufferBytesMax: true,
    flushTimeoutMs: true,
  }),
  // pino adds these.
  ...['$context', 'pinoWillSendConfig', 'levels', 'dedupe'],
]);
/** The longest flush timeout. pino abandons a transport that takes ten seconds to close. */
const FLUSH_TIMEOUT_MS_MAX = 8000;
const UNPARSED = {};

/**
 * The default export, which pino calls when you pass it `{ transport: { target: 'mendlog/pino', options } }`.
 * Throws BAD_CONFIG or BAD_REQUEST for invalid options, or without a writable directory. Later failures are reported on stderr.
 *
 * A line is dropped if the buffer is full, if the program exits while neither the cluster nor the disk takes it, if
 * its copy on disk is corrupt, or if 15 attempts had an unknown outcome, as when connections keep breaking.
 */
export default function pinoTransport(options: PinoTransportOptions = {}): Writable {
  checkNames('mendlog/pino', options, OPTION_NAMES);
  const {
    nodes = process.env.MENDLOG_CLUSTER?.match(/[^\s,]+/g) ?? undefined,
    token = process.env.MENDLOG_TOKEN?.trim() || undefined,
    partition = 'logs',
    bufferBytesMax = LIMITS.writeQueueBytesMax,
    flushTimeoutMs = FLUSH_TIMEOUT_MS_MAX,
    secret,
    consistency,
    stateDir,
  } = options;
  if (nodes === undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      'mendlog/pino needs a cluster: set the option nodes or MENDLOG_CLUSTER',
    );
  checkPartitionName(partition);
  checkRange('bufferBytesMax', bufferBytesMax, Number.MAX_SAFE_INTEGER);
  checkRange('flushTimeoutMs', flushTimeoutMs, FLUSH_TIMEOUT_MS_MAX);
  const addresses = [nodes].flat().sort();
  // A token decides the cluster and the tenant.
  const tokenId = token === undefined ? undefined : (tokenIdOf(String(token).trim()) ?? String(token));
  const spool = new Spool({ stateDir, partition, destination: tokenId ?? addresses.join(), warn });
  if (tokenId === undefined) spool.setTenant(new Tenant(addresses));
  const client = createClientWithRetries(
    { nodes, token, secret, consistency },
    { backoff: BACKOFF, budgetAfter: (error) => shipper.budgetAfter(error) },
  );
  const batcher = batcherOf(client);
  const first = { level: consistency, order: undefined, isSerial: isSerialPartition(partition) };
  const resumed = { ...first, isRetry: true };
  const target: Target = {
    name: partition,
    append: ({ bytes, key }, isRetry) =>
      batcher.write(
        partition,
        draftOf({ value: bytes, append: { id: key, attempt: 0 } }),
        isRetry ? resumed : first,
      ),
  };
  const shipper: LineShipper = new LineShipper(target, {
    spool,
    runtime: systemRuntime,
    bufferBytesMax,
    flushTimeoutMs,
    isClusterStopped: () => options.flushTimeoutMs === undefined && poolOf(client).isClusterStopped,
    async findTenant() {
      const own = (await client.tokens()).find(({ id }) => id === tokenId);
      // A token that an embedding application has accepted has no known prefix, so it shares no lines.
      return own === undefined ? new Tenant([String(tokenId)]) : new Tenant(addresses, own.prefix);
    },
    warn,
  });
  const stream = build((lines) => consume(lines, shipper), {
    // Lines are stored as pino wrote them, so numbers keep all their digits.
    parse: 'lines',
    parseLine: () => UNPARSED,
    metadata: false,
    async close() {
      await shipper.close();
      // Not awaited, because closing would wait for the batch that the flush has just given up on.
      void client.close();
    },
  });
  async function flush(): Promise<void> {
    // A paused stream holds more lines, which each flush releases in part.
    for (
      const endMs = systemRuntime.now() + flushTimeoutMs;
      stream.isPaused() && systemRuntime.now() < endMs;
    ) {
      await shipper.flush();
      await systemRuntime.nextIteration();
    }
    await shipper.flush();
  }
  return Object.assign(stream, { flush });
}

function consume(lines: Transform, shipper: LineShipper): void {
  function applyBackpressure(): void {
    // Once the stream has ended, pino's time limit for the exit is running.
    if (!shipper.shouldPause || lines.writableEnded) return;
    lines.pause();
    void shipper.waitForCapacity().then(() => lines.resume());
  }
  lines.on('data', (line: string) => {
    shipper.add(line);
    applyBackpressure();
  });
  // The lines of an earlier process may have filled the buffer.
  applyBackpressure();
}

function checkRange(name: keyof PinoTransportOptions, value: number, max: number): void {
  if (!Number.isInteger(value) || value < 1 || value > max)
    throw new MendlogError('BAD_CONFIG', `${name} is ${value}: expected a whole number from 1 to ${max}`);
}

/**
 * Writes a warning directly to file descriptor 2. A worker's `process.stderr` passes through the main thread, which is
 * blocked during the exit.
 */
function warn(message: string): void {
  try {
    writeSync(2, `mendlog/pino: ${message}\n`);
  } catch {
    // A closed or full stderr must not stop the logging.
  }
}
