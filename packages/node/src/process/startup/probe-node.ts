/** Sends one heartbeat to a node on a connection of its own, before this process has joined its cluster. */
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';
import type { NodeCalls } from '../all-calls.ts';

/** The result of a probe. `accepted` without a heartbeat means that the URL leads to a gateway. */
export interface Probed {
  readonly outcome: 'accepted' | 'rejected' | 'unreachable';
  readonly heartbeat?: Heartbeat;
}

type Request = Parameters<NodeCalls['peer']['heartbeat']['query']>[0];

export function probeNode(
  url: string,
  key: ConnectionKey,
  { timeoutMs, ...request }: Request & { timeoutMs: number },
): Promise<Probed> {
  return new Promise((resolve) => {
    const end = (probed: Probed): void => {
      resolve(probed);
      systemRuntime.clearTimeout(timer);
      connection.close();
    };
    const fail = (): void =>
      end({ outcome: connection.failure?.code === 'UNAUTHORIZED' ? 'rejected' : 'unreachable' });
    const timer = systemRuntime.setTimeout(fail, timeoutMs);
    const connection: Connection<NodeCalls> = new Connection({
      url,
      ...key,
      onOpen: () =>
        void connection.call.peer.heartbeat.query(request).then(
          (heartbeat) => end({ outcome: 'accepted', heartbeat }),
          () => end({ outcome: 'accepted' }),
        ),
      onClose: () => systemRuntime.queueMicrotask(fail),
    });
  });
}
