/** The application's side of a node in a worker thread: the same interface, over messages. */
import { resolve } from 'node:path';
import { MessageChannel, Worker } from 'node:worker_threads';
import { MendlogError, messageOf } from '@mendlog/core';
import type { BackupOptions, BackupProgress } from '@mendlog/storage/backup';
import { ThreadCalls } from '@mendlog/transport/threads';
import { type CallerSocket, LOCAL_SOCKET } from '../../api/http/local-connections.ts';
import { logOf } from '../../common/log.ts';
import type { NodeOptions } from '../config/node-options.ts';
import type { Service } from '../in-process-api.ts';
import type { HostedNode } from '../lifecycle/mendlog-node.ts';
import { forwardHttp } from './forward-http.ts';
import { haltAtExit } from './halt-at-exit.ts';
import { PortStream } from './port-stream.ts';
import type { HostMethods, WorkerMethods } from './worker-main.ts';

type Calls = ThreadCalls<WorkerMethods>;

/** The last ID given to a backup in a worker thread. */
let lastId = 0;

export async function startWorkerNode({ log: given, ...options }: NodeOptions): Promise<HostedNode> {
  const log = logOf(given);
  const backups = new Map<number, (progress: BackupProgress) => void>();
  // A file as the entry point would fail with an inherited --input-type.
  const main = `import ${JSON.stringify(new URL('./worker-main.ts', import.meta.url))}`;
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(main)}`), {
    name: options.id,
  });
  const calls: Calls = new ThreadCalls(worker, {
    log: ({ level, message, fields }) => log[level](message, fields),
    backupProgress: ({ id, progress }) => backups.get(id)?.(progress),
  } satisfies HostMethods);

  worker.once(
    'exit',
    haltAtExit((state) => void calls.call('halt', state).catch(() => {})),
  );

  let stopped: MendlogError | undefined;
  const stop = (reason: MendlogError) => {
    stopped ??= reason;
    calls.fail(stopped);
  };
  let crash: unknown;
  worker.on('error', (error) => {
    crash = error;
  });
  worker.once('exit', (status) => {
    if (stopped !== undefined) return;
    const reason = crash === undefined ? `it exited with status ${status}` : messageOf(crash);
    const message = `the worker thread of node ${options.id} died: ${reason}; create the node again`;
    stop(new MendlogError('CLOSED', message, { cause: crash }));
    log.warn('the worker thread of the node died', { node: options.id, error: crash ?? reason });
    process.emitWarning(message, { code: 'MENDLOG_WORKER_DIED' });
  });
  const terminate = async () => {
    stop(new MendlogError('CLOSED', `the node ${options.id} is closed`));
    await worker.terminate();
  };

  const started = await calls
    .call('start', { options: { ...options, worker: false }, hasLog: Boolean(given) })
    .catch(async (error: MendlogError) => {
      await terminate();
      throw error.code === 'BAD_REQUEST'
        ? new MendlogError('BAD_CONFIG', `invalid options: ${error.message}`)
        : error;
    });

  const connect = (caller: CallerSocket) => {
    if (stopped !== undefined) return undefined;
    const { port1, port2: port } = new MessageChannel();
    calls.call('connect', { port, caller }, [port]).catch(() => port1.close());
    return new PortStream(port1);
  };
  const requests = forwardHttp({
    connect,
    failure: () => stopped ?? new MendlogError('CONNECTION_LOST', 'the node closed the connection'),
  });
  let closing: Promise<void> | undefined;
  const close = () => {
    closing ??= stopped === undefined ? calls.call('close', undefined).finally(terminate) : Promise.resolve();
    return closing;
  };

  async function backup(folder: string, { signal, onProgress }: BackupOptions = {}) {
    signal?.throwIfAborted();
    const id = ++lastId;
    const cancel = () => void calls.call('cancel', id).catch(() => {});
    signal?.addEventListener('abort', cancel);
    let failure: { readonly thrown: unknown } | undefined;
    backups.set(id, (progress) => {
      try {
        onProgress?.(progress);
      } catch (thrown) {
        failure ??= { thrown };
        cancel();
      }
    });
    try {
      return await calls.call('backup', { id, folder: resolve(folder) });
    } catch (thrown) {
      signal?.throwIfAborted();
      throw failure === undefined ? thrown : failure.thrown;
    } finally {
      backups.delete(id);
      signal?.removeEventListener('abort', cancel);
      cancel();
    }
  }

  return {
    id: options.id,
    url: started.url,
    service: serviceOver(calls, started),
    requests,
    readiness: () => calls.call('readiness', undefined),
    connect: () => connect(LOCAL_SOCKET),
    // The call fails only if the node has stopped.
    closePorts: () => void calls.call('closePorts', undefined).catch(() => {}),
    backup,
    close,
  };
}

function serviceOver(
  calls: Calls,
  { calls: names, isStandalone }: Awaited<ReturnType<WorkerMethods['start']>>,
): Service {
  const forwarded = names.map((name) => [
    name,
    (...args: unknown[]) => calls.call('service', { name, args }),
  ]);
  return { ...Object.fromEntries(forwarded), isStandalone };
}
