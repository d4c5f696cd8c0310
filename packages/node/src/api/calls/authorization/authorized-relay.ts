/**
 * Relay handlers for a token. The target node sees only this process's credentials, not the token, so all permission
 * checks happen here.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import type { TokenHandlers } from '../../../protocol/handler-types.ts';
import { expectPartition, type Identity } from '../../../protocol/identity.ts';
import type { relay } from '../relay/procedures.ts';
import { authorizedPartitions } from './authorized-partitions.ts';
import { whileCallerServed } from './end-with-token.ts';
import { fullName } from './tenant-names.ts';

type RelayHandlers = TokenHandlers<typeof relay>;

export function authorizedRelay(
  identity: Identity,
  handlers: RelayHandlers,
  runtime: Runtime,
): RelayHandlers {
  return {
    tail(query, caller) {
      expectPartition(identity, 'read', query.partition);
      const allowed = { ...query, partition: fullName(identity, query.partition) };
      return whileCallerServed({ runtime, identity, caller }, (watched) => handlers.tail(allowed, watched));
    },
    heads({ node, partitions }, caller) {
      for (const partition of partitions) expectPartition(identity, 'read', partition);
      return handlers.heads({ node, partitions: partitions.map((name) => fullName(identity, name)) }, caller);
    },
    partitions: ({ node, ...first }, caller) =>
      authorizedPartitions(identity, { list: (page) => handlers.partitions({ ...page, node }, caller) }).list(
        first,
        caller,
      ),
  };
}
