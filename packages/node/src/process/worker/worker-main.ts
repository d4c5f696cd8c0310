/** The entry point of a node's worker thread. It serves the calls of worker-node.ts. */

import { type MessagePort, parentPort } from 'node:worker_threads';
import type { BackupProgress } from '@mendlog/storage/backup';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { ThreadCalls } from '@mendlog/transport/threads';
import { flushSpans } from '@mendlog/transport/tracing';
import type { CallerSocket } from '../../api/http/local-connections.ts';
import { silentLog } from '../../common/log.ts';
import type { NodeOptions } from '../config/node-options.ts';
import { startSystemNode } from '../lifecycle/system-node.ts';
import { forwardedLog, type LogLine } from './forwarded-log.ts';
import { halt } from './halt-at-exit.ts';
import { PortStream } from './port-stream.ts';

/** How long closing waits for the export of this thread's spans. */
const FLUSH_MS_MAX = 2000;

export type HostMethods = {
  log(line: LogLine): void;
  backupProgress(input: { id: number; progress: BackupProgress }): void;
};

export type WorkerMethods = typeof methods;

let running: Awaited<ReturnType<typeof startSystemNode>>;
const operations = new Map<number, AbortController>();

const methods = {
  async start({ options, hasLog }: { options: NodeOptions; hasLog: boolean }) {
    const log = forwardedLog((line) => host.call('log', line));
    // Forward warnings even if the application has no logger, so that a data loss still emits a process warning.
    running = await startSystemNode({ ...options, log: hasLog ? log : { ...silentLog, warn: log.warn } });
    const { url, service } = running;
    const calls = Object.entries(service).flatMap(([name, value]) =>
      typeof value === 'function' ? name : [],
    );
    return { url, calls, isStandalone: service.isStandalone };
  },
  connect({ port, caller }: { port: MessagePort; caller: CallerSocket }) {
    running.server.accept(new PortStream(port), caller);
  },
  closePorts: () => running.server.closePorts(),
  readiness: () => running.readiness(),
  service: ({ name, args }: { name: string; args: unknown[] }): unknown =>
    Reflect.apply(Reflect.get(running.service, name), undefined, args),
  backup({ id, folder }: { id: number; folder: string }) {
    const onProgress = (progress: BackupProgress) => void host.call('backupProgress', { id, progress });
    const { signal } = operations.getOrInsert(id, new AbortController());
    return running.storage.disk.backup(folder, { signal, onProgress });
  },
  /** Ends a backup, or forgets one that has ended. */
  cancel(id: number) {
    operations.get(id)?.abort();
    operations.delete(id);
  },
  halt,
  async close() {
    await running.close();
    await Promise.race([flushSpans(), systemRuntime.pause(FLUSH_MS_MAX)]);
  },
};

const host: ThreadCalls<HostMethods> = new ThreadCalls(parentPort as MessagePort, methods);
