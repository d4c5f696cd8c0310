/** Lets the console kill and start local nodes: the gateway forwards requests to its parent over IPC. */
import type { ChildProcess } from 'node:child_process';
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Processes, Supervisor } from '@mendlog/node';

type ControlRequest = { readonly id: number; readonly what: keyof Supervisor; readonly node: string };
type Reply = { readonly id: number; readonly processes?: Processes['processes']; readonly error?: string };

/** Runs in the parent: handles the requests that the gateway forwards. */
export function controlNodes(gateway: ChildProcess, supervisor: Supervisor): void {
  const handle = async ({ id, what, node }: ControlRequest): Promise<Reply> => {
    try {
      if (what !== 'list') await supervisor[what](node);
      return { id, processes: await supervisor.list() };
    } catch (thrown) {
      return { id, error: toMendlogError(thrown).message };
    }
  };
  gateway.on('message', (request: ControlRequest) => {
    // The gateway may have exited in the meantime.
    void handle(request).then((reply) => gateway.connected && gateway.send(reply));
  });
}

/** Runs in the gateway. Returns undefined if it has no IPC channel. */
export function parentSupervisor(): Supervisor | undefined {
  if (process.send === undefined) return undefined;
  // The channel must not keep the process alive.
  process.channel?.unref();
  const waiting = new Map<number, (reply: Reply) => void>();
  let next = 1;
  process.on('message', (reply: Reply) => {
    waiting.get(reply.id)?.(reply);
    waiting.delete(reply.id);
  });
  const send = async (what: keyof Supervisor, node = ''): Promise<Processes['processes']> => {
    const id = next++;
    const reply = await new Promise<Reply>((resolve) => {
      waiting.set(id, resolve);
      process.send?.({ id, what, node });
    });
    if (reply.error !== undefined) throw new MendlogError('BAD_REQUEST', reply.error);
    return reply.processes ?? [];
  };
  return {
    list: () => send('list'),
    kill: async (node) => void (await send('kill', node)),
    start: async (node) => void (await send('start', node)),
  };
}
