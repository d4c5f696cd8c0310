/** The route by which the console learns which of the rows that it has received from a tail were removed since. */

import { toMendlogError } from '@mendlog/core';
import { z } from 'zod';
import { handleAdmitted } from '../../../api/calls/call-pipeline.ts';
import { records } from '../../../api/calls/records/procedures.ts';
import type { Exchange } from '../../../api/http/log-body.ts';
import { invalid, type Parameters } from './parameters.ts';

const RECORDS_MAX = 200;
const READ = { ...records.read.declared, output: z.object({ deleted: z.boolean().optional() }) };

/**
 * Takes `records`, a comma-separated list of `PARTITION VERSION`, and returns those that are known to be gone. The
 * reads start together, so that those of a partition share one request to each replica.
 */
export async function removedAmong({ context }: Exchange, parameters: Parameters): Promise<object> {
  const asked = parameters.required('records').split(',', RECORDS_MAX + 1);
  if (asked.length > RECORDS_MAX) throw invalid(`records is limited to ${RECORDS_MAX} values`);
  const isRemoved = (record: string): Promise<boolean> => {
    const [partitionId, id] = record.split(' ');
    // The values are not sent, so they take no space among the responses.
    const ctx = { ...context, bytes: 0, responses: undefined };
    return handleAdmitted(ctx, { path: 'records.read', input: { partitionId, id } }, READ).then(
      (found) => READ.output.parse(found).deleted === true,
      (thrown: unknown) => toMendlogError(thrown).code === 'NOT_FOUND',
    );
  };
  const found = await Promise.all(asked.map(isRemoved));
  return { removed: asked.filter((_, i) => found[i]) };
}
