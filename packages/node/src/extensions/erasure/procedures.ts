/** Calls that remove records for good. */
import { BALLOTS_NAMES } from '@mendlog/core/extensions';
import { z } from 'zod';
import { mutation } from '../../api/calls/json-call.ts';
import { WRITE_ERRORS } from '../../api/calls/records/procedures.ts';
import { EraseInput, ErasureShape, WipeShape } from './messages.ts';

export const erasure = {
  /** Erases records by version. A token needs `read` on the partition as well as `administer`. */
  erase: mutation({
    at: 'POST /api/erase/:partitionId',
    summary: 'Erase appended records by version, so that no repair brings them back',
    needs: 'administer',
    refusedPartitions: [BALLOTS_NAMES],
    route: 'local',
    scope: 'custom',
    audit: ({ partitionId, versions, dryRun }) =>
      dryRun === true ? undefined : { partitionId, versions: versions.length },
    input: EraseInput,
    output: ErasureShape,
    errors: [...WRITE_ERRORS, 'NOT_FOUND', 'READ_TIMEOUT'],
  }),

  wipe: mutation({
    at: 'POST /api/wipe',
    summary: 'Remove the bytes of removed records from all nodes; repeat it while it returns a cursor',
    needs: 'operate',
    route: 'local',
    scope: 'cluster',
    audit: ({ cursor }) => (cursor === undefined ? {} : undefined),
    input: z.strictObject({
      /** The `next` of the previous response. */
      cursor: z.string().max(200).optional(),
    }),
    output: WipeShape,
  }),
};
