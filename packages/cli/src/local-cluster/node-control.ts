/** Lets the console control a local cluster: the gateway forwards requests to its parent over IPC. */
import type { ChildProcess } from 'node:child_process';
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { DemoAction, DemoState, Processes, Supervisor } from '@mendlog/node';

type Command =
  | { readonly what: 'list' | 'demo' }
  | { readonly what: 'kill' | 'start'; readonly node: string }
  | { readonly what: 'act'; readonly action: DemoAction };

interface Result {
  readonly processes?: Processes['processes'];
  readonly demo?: DemoState | undefined;
  readonly message?: string | undefined;
}

type ControlRequest = Command & { readonly id: number };
type Reply = Result & { readonly id: number; readonly error?: string };

async function execute(supervisor: Required<Supervisor>, command: Command): Promise<Result> {
  switch (command.what) {
    case 'list':
      return { processes: await supervisor.list() };
    case 'demo':
      return { demo: await supervisor.demo() };
    case 'act':
      return { message: await supervisor.act(command.action) };
    case 'kill':
    case 'start':
      await supervisor[command.what](command.node);
      return {};
  }
}

/** Runs in the parent: handles the requests that the gateway forwards. */
export function controlNodes(gateway: ChildProcess, supervisor: Required<Supervisor>): void {
  const handle = async ({ id, ...command }: ControlRequest): Promise<Reply> => {
    try {
      return { id, ...(await execute(supervisor, command)) };
    } catch (thrown) {
      return { id, error: toMendlogError(thrown).message };
    }
  };
  gateway.on('message', (request: ControlRequest) => {
    // The gateway may have exited in the meantime.
    void handle(request).then((reply) => gateway.send(reply, () => {}));
  });
}

/**
 * Runs in the gateway: returns a supervisor that forwards each request to the parent process, or undefined if there is
 * no IPC channel.
 */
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
  const send = async (command: Command): Promise<Result> => {
    const id = next++;
    const reply = await new Promise<Reply>((resolve) => {
      waiting.set(id, resolve);
      process.send?.({ id, ...command });
    });
    if (reply.error !== undefined) throw new MendlogError('BAD_REQUEST', reply.error);
    return reply;
  };
  return {
    list: async () => (await send({ what: 'list' })).processes ?? [],
    kill: async (node) => void (await send({ what: 'kill', node })),
    start: async (node) => void (await send({ what: 'start', node })),
    demo: async () => (await send({ what: 'demo' })).demo,
    act: async (action) => (await send({ what: 'act', action })).message,
  };
}
