/** The tails of a token: applies its partition prefix, and shows only what it may read. */
import { allowsPartition } from '@mendlog/core/cluster';
import { expectPartition, type Identity } from '../../../protocol/identity.ts';
import type { Tails } from '../../../protocol/record-service.ts';
import { fullName } from './tenant-names.ts';

export function authorizedTails(identity: Identity, tails: Tails): Tails {
  const { grants, prefix } = identity;
  return {
    runtime: tails.runtime,
    admit: () => tails.admit(),
    nowMs: () => tails.nowMs(),
    mayMeetPreviousRelease: () => tails.mayMeetPreviousRelease(),
    follow(request, signal) {
      expectPartition(identity, 'read', request.partition);
      return tails.follow({ ...request, partition: fullName(identity, request.partition) }, signal);
    },
    async *changes(request, signal) {
      for (const name of request.patterns) if (!name.endsWith('*')) expectPartition(identity, 'read', name);
      const patterns = request.patterns.map((pattern) => prefix + pattern);
      let wasComplete = false;
      for await (const page of tails.changes({ ...request, patterns }, signal)) {
        const changes = page.changes
          .map((change) => ({ ...change, partition: change.partition.slice(prefix.length) }))
          .filter(({ partition }) => allowsPartition(grants, 'read', partition));
        // An empty page would show when a hidden partition is written.
        if (changes.length > 0 || (page.completeMs !== undefined && !wasComplete)) yield { ...page, changes };
        wasComplete ||= page.completeMs !== undefined;
      }
    },
  };
}
