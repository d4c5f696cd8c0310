/** Keeps the registers of idempotency keys in their internal partition. */
import { draftOf, MendlogError, putKey } from '@mendlog/core';
import { IDEMPOTENCY_PARTITION as partition } from '@mendlog/core/logs';
import type { RecordService } from '../../protocol/record-service.js';
import { LOCAL_CALLER } from '../../protocol/request-caller.js';
import type { GroupWriter } from '../../quorum/group-writer.js';
import type { NodeCoordinator } from '../../quorum/node-coordinator.js';
import type { RegisterStore } from './key-register.js';

interface RegisterStoreParts {
  readonly writer: Pick<GroupWriter, 'write'>;
  readonly records: Pick<RecordService, 'entries'>;
  readonly coordinator: Pick<NodeCoordinator, 'readKeys'>;
}

export function registerStore({ writer, records, coordinator }: RegisterStoreParts): RegisterStore {
  return {
    async put(key, text) {
      const drafts = [draftOf({ key, value: Buffer.from(text) })];
      const written = await writer.write(drafts, { partition, level: 'QUORUM', caller: LOCAL_CALLER });
      return { counter: written.firstCounter, origin: written.origin };
    },

    async get(key) {
      const queries = [{ partition, key: putKey(key) }];
      const [outcome] = await coordinator.readKeys(queries, 'QUORUM', { repair: 'blocking' });
      if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
      return outcome?.frame;
    },

    async first(prefix) {
      for (let after: string | undefined; ; ) {
        const { frames, next } = await records.entries(partition, { prefix, after, limit: 1 }, 'QUORUM');
        if (frames.length > 0 || next === undefined) return frames[0];
        after = next;
      }
    },
  };
}
