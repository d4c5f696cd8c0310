/**
 * Ships syslog messages unchanged, all to one partition. They are parsed only by queries, so nothing in a message
 * decides where it is stored.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isLoopback } from '@mendlog/node/config';
import { untilStopped } from '../../common/signals.ts';
import { counted } from '../../terminal/format-numbers.ts';
import { warn } from '../../terminal/standard-error.ts';
import type { BatchWriter } from '../batch-writer.ts';
import { kernelDropCounter } from './kernel-drops.ts';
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
      const isOpen = !isLoopback(new URL(url).hostname) && !address.tls?.requestCert;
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
