/** Measures how fast anti-entropy finds and repairs silent losses in busy partitions, or what looking for them costs. */
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { CHECKOUT, COUNT, decimal, flag, listOf, oneOf, optional, toggle } from '../harness/flags.ts';
import { hasProgram } from '../harness/requirements.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable, type Row } from '../harness/table.ts';
import { BusyPartitions, WORKLOADS } from '../repair/busy-partitions.ts';
import { measureCost } from '../repair/detection-cost.ts';
import { measureLosses } from '../repair/silent-losses.ts';

const FLAGS = {
  partitions: flag(listOf(COUNT), 'busy partitions', { default: 200, smoke: 4 }),
  workload: flag(listOf(oneOf(WORKLOADS)), `any of ${WORKLOADS.join(', ')}`, {
    default: 'appends,retention',
    smoke: 'appends',
  }),
  spread: flag(decimal(0), 'seconds over which the losses happen', { default: 0 }),
  cost: toggle('instead, compare traffic and throughput with detection turned off (needs ss)'),
  beside: optional(CHECKOUT, 'like --cost, but compare with the nodes of another checkout'),
};

export default defineSuite(FLAGS, async (run, { partitions, workload: workloads, spread, cost, beside }) => {
  const isCost = cost || beside !== undefined;
  if (isCost && !hasProgram('ss')) throw new Error('counting traffic needs ss on the PATH: install iproute2');
  const baseline =
    beside === undefined ? { node: { reconciliation: { intervalMs: 0 } } } : { checkout: beside };
  const rows: Row[] = [];
  for (const count of partitions)
    for (const workload of workloads) {
      run.progress(`${count} partitions, ${workload} ...`);
      const filled = (nodes: ClusterNodes) => new BusyPartitions(nodes, count, workload).fill();
      await using measured = await filled(await run.startNodes());
      await using other = isCost ? await filled(await run.startNodes(baseline)) : undefined;
      const result = await (other
        ? measureCost(run, measured, other)
        : measureLosses(run, measured, 1000 * spread));
      rows.push({ labels: { partitions: count, workload }, ...result });
    }
  printTable(isCost ? 'Divided by the baseline:' : 'Seconds after a loss, as median and range:', rows);
});
