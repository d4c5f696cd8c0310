/** Two replicas of a partition side by side: where they differ, and which records one of them lacks. */
import { useState } from 'preact/hooks';
import { api, type Responses } from '../api.ts';
import { counted, number } from '../format-numbers-and-times.ts';
import { useLive } from '../live.ts';
import { Dialog, FailureNote } from '../parts/basics.tsx';

type Compared = Responses['cluster']['replicas']['partitions'][number];
type Differences = Responses['merkle']['differences'];

/** Picks an up-to-date replica and, if there is one, a replica that differs from it. */
function defaultPair(replicas: Compared['replicas']): [string | undefined, string | undefined] {
  const first = replicas.find(({ state }) => state === 'equal') ?? replicas[0];
  const others = replicas.filter((replica) => replica !== first);
  const second = others.find(({ state }) => state === 'behind' || state === 'differs') ?? others[0];
  return [first?.node, second?.node];
}

export function Comparison({ partition, onClose }: { partition: Compared | undefined; onClose: () => void }) {
  const nodes = partition?.replicas.map(({ node }) => node) ?? [];
  const [[node1 = '', node2 = ''], setNodes] = useState(() => defaultPair(partition?.replicas ?? []));
  const partitionId = partition?.partitionId ?? '';
  const found = useLive(
    () => api().merkle.differences.query({ partitionId, node1, node2 }),
    5000,
    `${partitionId} ${node1} ${node2}`,
  );
  const details = useLive(() => api().partitions.get.query({ partitionId }), 5000, partitionId);
  const choose = (label: string, chosen: string, change: (node: string) => void) => (
    <label>
      {label}
      <select value={chosen} onChange={({ currentTarget }) => change(currentTarget.value)}>
        {nodes.map((node) => (
          <option key={node}>{node}</option>
        ))}
      </select>
    </label>
  );
  return (
    <Dialog title={`Compare ${partitionId}`} onClose={onClose}>
      <div class="form">
        {choose('First node', node1, (node) => setNodes([node, node2]))}
        {choose('Second node', node2, (node) => setNodes([node1, node]))}
      </div>
      <FailureNote failure={found.failure} />
      {found.value && found.value.ranges.length > 0 && (
        <Ranges ranges={found.value.ranges} head={details.value?.head ?? 0} />
      )}
      {found.value && (
        <p role="status">
          {found.value.records.length === 0
            ? `${node1} and ${node2} are in sync.`
            : `${node1} lacks ${counted(found.value.missingOnNode1, 'record')}, ${node2} lacks ${number(found.value.missingOnNode2)}.`}
        </p>
      )}
      <ul class="facts">
        {found.value?.records.map(({ version, missingOn }) => (
          <li key={version}>
            <code>{version}</code>{' '}
            {missingOn === undefined ? 'differs between the nodes' : `is missing on ${missingOn}`}
          </li>
        ))}
      </ul>
    </Dialog>
  );
}

/** Draws the differing ranges on a bar that spans the whole partition. */
function Ranges({ ranges, head }: Pick<Differences, 'ranges'> & { head: number }) {
  const last = Math.max(head, ...ranges.map(({ to }) => to));
  const percent = (counter: number) => `${(100 * counter) / last}%`;
  const what = ranges.length === 1 ? 'One range differs' : `${number(ranges.length)} ranges differ`;
  return (
    <div class="ranges" role="img" aria-label={`${what} between the first record and number ${number(last)}`}>
      {ranges.map(({ from, to }) => (
        <span key={from} style={{ left: percent(from - 1), width: percent(to - from + 1) }} />
      ))}
    </div>
  );
}
