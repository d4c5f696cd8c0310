/**
 * Ships syslog messages unchanged, all to one partition. They are parsed only by queries, so nothing in a message
 * decides where it is stored.
 */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { isLoopback } from '@mendlog/node/config';
import { ifAvailable } from '../../common/file-errors.ts';
import { untilStopped } from '../../common/signals.ts';
import { counted } from '../../terminal/format-numbers.ts';
import { warn } from '../../terminal/standard-error.ts';
import type { BatchWriter } from '../batch-writer.ts';
import { listenAddresses, type SyslogOptions, urlOf } from './listen-options.ts';
import { type Listener, listen } from './listeners.ts';
import { MessageQueue } from './message-queue.ts';

interface SyslogReport {
  readonly isClean: boolean;
  readonly droppedDatagrams: number;
  /** The number of connections refused because of the connection limit. Absent if there were none. */
  readonly refusedConnections?: number;
  readonly unacknowledged: number;
}

/** How long messages are gathered after the queue was empty. */
const GATHER_MS = 25;
const REPORT_MS = 10_000;

export async function shipSyslog(
  options: SyslogOptions,
  writer: BatchWriter,
  signal: AbortSignal,
): Promise<SyslogReport> {
  const queue = new MessageQueue();
  const listeners = await listenOnAll(options, queue);
  const kernelDrops = kernelDropCounter();
  let droppedDatagrams = 0;
  let refusedConnections = 0;
  const reportDrops = (): void => {
    const refused = listeners.reduce((sum, listener) => sum + listener.refused(), 0);
    if (refused > refusedConnections)
      warn(`possible loss: ${counted(refused, 'connection')} over the limit refused so far`);
    refusedConnections = refused;
    const inKernel = kernelDrops();
    if (queue.dropped + inKernel === droppedDatagrams) return;
    droppedDatagrams = queue.dropped + inKernel;
    warn(
      `${counted(droppedDatagrams, 'datagram')} dropped so far: ${queue.dropped} by the full queue, ${inKernel} by the kernel`,
    );
  };
  const timer = setInterval(reportDrops, REPORT_MS);

  let isClosed = false;
  const sending = sendAll(queue, writer, () => isClosed && queue.length === 0);
  // A failure is thrown below, once the listeners are closed.
  await Promise.race([untilStopped(signal, { withStdin: false }), Promise.allSettled([sending])]);
  clearInterval(timer);
  reportDrops();
  const isAllRead = await closeAll(listeners);
  isClosed = true;
  reportDrops();
  if (!isAllRead) warn('possible loss: connections were closed while their senders were still sending');
  await sending.finally(() => {
    if (queue.length > 0)
      warn(`possible loss: stopped before ${counted(queue.length, 'message')} could be acknowledged`);
  });
  return {
    isClean: isAllRead && queue.length === 0,
    droppedDatagrams,
    ...(refusedConnections > 0 && { refusedConnections }),
    unacknowledged: queue.length,
  };
}

async function sendAll(queue: MessageQueue, writer: BatchWriter, isDone: () => boolean): Promise<void> {
  for (let batch = queue.nextBatch(); await writer.write(batch, isDone); batch = queue.nextBatch()) {
    queue.remove(batch.length);
    while (queue.length === 0 && !isDone()) await delay(GATHER_MS);
  }
}

async function listenOnAll(options: SyslogOptions, queue: MessageQueue): Promise<Listener[]> {
  const listeners: Listener[] = [];
  try {
    for (const address of listenAddresses(options)) {
      const listener = await listen(address, queue);
      listeners.push(listener);
      const url = urlOf({ ...address, port: listener.port });
      const isOpen = !isLoopback(new URL(url).hostname) && !address.tls?.initial.requestCert;
      warn(`listening on ${url}${isOpen ? '; anyone who can reach it can write to the partition' : ''}`);
    }
    return listeners;
  } catch (thrown) {
    await closeAll(listeners);
    throw thrown;
  }
}

async function closeAll(listeners: readonly Listener[]): Promise<boolean> {
  return (await Promise.all(listeners.map((listener) => listener.close()))).every(Boolean);
}

const [INODE_COLUMN, DROPS_COLUMN] = [9, 12];

/**
 * Returns a function that counts the datagrams that the kernel drops because the buffer of a UDP socket is full. It
 * covers the sockets that are open now, and keeps its count after they close. Only Linux reports them.
 */
function kernelDropCounter(): () => number {
  const descriptors = ifAvailable(() => readdirSync('/proc/self/fd')) ?? [];
  const own = new Set(descriptors.map((fd) => ifAvailable(() => readlinkSync(`/proc/self/fd/${fd}`))));
  let drops = 0;
  return () => {
    const sockets = ['udp', 'udp6']
      .flatMap(
        (table) => ifAvailable(() => readFileSync(`/proc/self/net/${table}`, 'utf8').split('\n')) ?? [],
      )
      .map((row) => row.trim().split(/\s+/))
      .filter((columns) => own.has(`socket:[${columns[INODE_COLUMN]}]`));
    drops = Math.max(
      drops,
      sockets.reduce((sum, columns) => sum + Number(columns[DROPS_COLUMN] ?? 0), 0),
    );
    return drops;
  };
}
