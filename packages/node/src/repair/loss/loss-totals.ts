/** The fields of a node's health that concern damage. */
import { recordsIn } from '@mendlog/core/repair';
import type { NodeTotals } from '../../protocol/node-status.ts';
import type { LossRecorder } from './loss-recorder.ts';

export function lossTotals(recorder: LossRecorder): Pick<NodeTotals, 'losses' | 'corruptRecords'> {
  const losses = recorder.recent();
  const lost = losses.find(
    ({ cause, status, node }) => cause === 'corrupt records' && status === 'lost' && node === undefined,
  );
  const corruptRecords = recordsIn(recorder.damaged()) - recordsIn(lost?.partitions ?? []);
  return { ...(losses.length > 0 && { losses }), ...(corruptRecords > 0 && { corruptRecords }) };
}
