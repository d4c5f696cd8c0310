/** Lets the console control a local cluster: the gateway forwards requests to its parent over IPC. */
import type { ChildProcess } from 'node:child_process';
import { MendlogError, messageOf } from '@mendlog/core';
import type { Supervisor } from '@mendlog/node';
import { createBirpc } from 'birpc';

/** Runs in the parent: handles the requests that the gateway forwards. */
export function controlNodes(gateway: ChildProcess, supervisor: Required<Supervisor>): void {
  createBirpc(supervisor, {
    on: (listener) => void gateway.on('message', listener),
    // In birpc's messages, `e` is the error of a response. The gateway may have exited in the meantime.
    post: ({ e, ...reply }) => gateway.send({ ...reply, e: e && messageOf(e) }, () => {}),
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
  return createBirpc<Required<Supervisor>>(
    {},
    {
      timeout: -1,
      on: (listener) => void process.on('message', listener),
      post: (request) => process.send?.(request),
      deserialize: (reply) => ({ ...reply, e: reply.e && new MendlogError('BAD_REQUEST', reply.e) }),
    },
  );
}
