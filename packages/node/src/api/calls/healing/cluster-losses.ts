/** Lists and acknowledges the data losses that the nodes have recorded. Runs on a node or a gateway. */
import { MendlogError, messageOf } from '@mendlog/core';
import { isDescribedBy, isLeftOver } from '@mendlog/core/repair';
import type { CommonParts } from '../../../peers/common-parts.ts';
import type { LocalHandlers } from '../../../protocol/handler-types.ts';
import { groupLosses, lossOfGroup } from '../../../repair/loss/merge-losses.ts';
import type { HistoryHandlers } from '../../../replica/peer-handlers/history-handlers.ts';
import { askNodes, DEADLINE } from './ask-nodes.ts';
import type { healing } from './procedures.ts';

export function clusterLosses(
  { peers, clocks }: CommonParts<'peers' | 'clocks'>,
  own: HistoryHandlers | undefined,
): Pick<LocalHandlers<typeof healing>, 'losses' | 'acknowledgeLoss'> {
  const gather = async () => {
    const { responses, missing } = await askNodes(peers, own?.healingEntries(), (peer) =>
      peer.healingEntries.query(undefined, DEADLINE),
    );
    return {
      groups: groupLosses([...responses].map(([node, { losses }]) => [node, losses])),
      missing,
      responses,
    };
  };
  const groupWith = async (id: string) => {
    const { groups, missing, responses } = await gather();
    const group =
      groups.find((reports) => reports.some((report) => report.id === id)) ??
      groups.find((reports) => reports.some((report) => isDescribedBy(id, report)));
    if (group !== undefined) return { group, groups, missing, responses };
    const absent = missing.map(({ node }) => node).join(', ');
    throw new MendlogError(
      'NOT_FOUND',
      absent === ''
        ? `there is no loss ${id}: see mendlog losses`
        : `there is no loss ${id}, but ${absent} could not be asked: see mendlog losses, or try again when all nodes are up`,
    );
  };
  const acknowledgeOn = async (node: string, input: { id: string; atMs: number }): Promise<void> => {
    try {
      await (own !== undefined && node === peers.self
        ? own.acknowledgeLoss(input)
        : peers.connectionTo(node).call.peer.acknowledgeLoss.mutate(input));
    } catch (cause) {
      throw new MendlogError(
        'UNAVAILABLE',
        `${node} could not save the acknowledgement: ${messageOf(cause)}`,
        { cause },
      );
    }
  };
  return {
    async losses() {
      const { groups, missing } = await gather();
      return { losses: groups.map(lossOfGroup).reverse(), missing };
    },
    async acknowledgeLoss({ id }) {
      const { group, groups, missing, responses } = await groupWith(id);
      if (group[0].status === 'recovering')
        throw new MendlogError(
          'UNAVAILABLE',
          `whether anything is lost will be known once ${group[0].node} has recovered`,
        );
      // Acknowledge the report with the requested ID last, so that a retry after a partial failure still finds the
      // other reports of the same loss.
      const atMs = clocks.commonMs();
      const leftOver = groups.flat().filter((report) => isLeftOver(report, group));
      for (const report of [...group, ...leftOver].sort((a, b) => Number(a.id === id) - Number(b.id === id)))
        for (const [node, { losses }] of responses)
          if (losses.some((held) => held.id === report.id))
            await acknowledgeOn(node, { id: report.id, atMs });
      return { loss: lossOfGroup((await groupWith(leftOver[0]?.id ?? id)).group), missing };
    },
  };
}
