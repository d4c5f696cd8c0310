/** Calls that remove records for good. */
import { BALLOTS_NAMES } from '@mendlog/core/extensions';
import { z } from 'zod';
import { mutation } from '../../api/calls/json-call.ts';
import { WRITE_ERRORS } from '../../api/calls/records/procedures.ts';
import { mutation as binaryMutation, query as binaryQuery } from '../../protocol/binary-call.ts';
import { PartitionId } from '../../protocol/schemas.ts';
import { CopiesInput, CopiesLeftShape, EraseInput, ErasureShape, WipeShape } from './messages.ts';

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

  /** Needs the same permissions on the sources as `erase`, and none on the partitions of their dead letters. */
  copies: mutation({
    at: 'POST /api/erase-copies',
    summary: 'Delete the dead letters of records and list their other copies, before erasing them',
    needs: 'administer',
    route: 'any node',
    scope: 'custom',
    audit: ({ sources, dryRun }) => (dryRun === true ? undefined : { partitions: sources.length }),
    input: CopiesInput,
    output: CopiesLeftShape,
    errors: WRITE_ERRORS,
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

const Fields = z.object({ partitionId: PartitionId, fields: z.array(z.string()).readonly() });
const OF_PARTITION = { needs: 'administer', route: 'partition', scope: 'partition' } as const;

/** The sets of fields by which records of a partition were erased (see erase-records.ts). */
export const erasedFields = {
  add: binaryMutation(Fields, { ...OF_PARTITION, audit: false }).returns<null>(),
  has: binaryQuery(Fields, OF_PARTITION).returns<boolean>(),
};
