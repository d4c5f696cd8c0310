/**
 * Remembers by which fields records were erased. An erasure can remove the last record with a field, and only this tells
 * its repeat from a filter with a wrong field. It stores a hash of the names, and nothing of the values.
 */

import { hash } from 'node:crypto';
import { encodeDraft, MendlogError, packItems, putKey } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { RecordService } from '../../protocol/record-service.ts';
import type { erasedFields } from './procedures.ts';

function keyOf({ partitionId, fields }: { partitionId: string; fields: readonly string[] }): string {
  return `erased-fields/${partitionId}/${hash('sha256', JSON.stringify(fields.toSorted()))}`;
}

export function erasedFieldsOnNode(records: RecordService): Handlers<typeof erasedFields> {
  return {
    async add(input, caller) {
      const group = packItems(CONSUMERS_PARTITION, [
        encodeDraft({ key: keyOf(input), value: Buffer.from('true') }),
      ]);
      const [outcome] = await records.write([group], { level: 'QUORUM' }, caller);
      if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
      return null;
    },
    async has(input, caller) {
      const query = { partition: CONSUMERS_PARTITION, key: putKey(keyOf(input)) };
      const [outcome] = await records.readKeys([query], 'QUORUM', caller);
      if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
      return outcome?.frame !== undefined;
    },
  };
}
