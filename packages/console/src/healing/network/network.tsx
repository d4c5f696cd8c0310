/** The card of the nodes and links. */
import { useRef, useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { counted, latency } from '../../format-numbers-and-times.ts';
import { useLive } from '../../live.ts';
import type { Loss } from '../../losses.ts';
import { Card, Choice, FailureNote } from '../../parts/basics.tsx';
import { Diagram } from './diagram.tsx';
import { type Link, linksOf, type NodeHealth, type Sample } from './links.ts';

const NOTES_MAX = 6;

export function Network({ nodes, losses }: { nodes: readonly NodeHealth[]; losses: readonly Loss[] }) {
  const last = useRef<Sample | undefined>(undefined);
  const sample = async () => {
    const { links } = await api.healing.links.query();
    const before = last.current;
    last.current = { links, atMs: performance.now() };
    return { before, now: last.current };
  };
  // Poll less often in large clusters, because the response grows with the square of the number of nodes.
  const { value, failure } = useLive(sample, Math.max(2000, 200 * nodes.length));
  const [chosen, setChosen] = useState(nodes[0]?.id ?? '');
  const links = value && !failure ? linksOf(value.now, value.before, nodes) : [];
  const notable = links.filter(({ notes }) => notes.length > 0);
  return (
    <Card title="Nodes and links">
      <FailureNote failure={failure} />
      <Diagram nodes={nodes} losses={losses} links={links} chosen={chosen} />
      <LinkList links={notable.slice(0, NOTES_MAX)} />
      {notable.length > NOTES_MAX && (
        <p class="hint">And {counted(notable.length - NOTES_MAX, 'more link')}.</p>
      )}
      {links.length > 0 && notable.length === 0 && (
        <p class="hint">
          No hints are waiting{links.some(({ kind }) => kind === 'offline') && ' on the reachable nodes'}.
        </p>
      )}
      {nodes.length > 1 && (
        <details>
          <summary class="hint">Latency of each link</summary>
          <div class="form">
            <Choice label="From" value={chosen} options={nodes.map(({ id }) => id)} change={setChosen} />
          </div>
          <LinkList links={links.filter(({ from }) => from === chosen)} />
        </details>
      )}
    </Card>
  );
}

function LinkList({ links }: { links: readonly Link[] }) {
  return (
    <ul class="keys">
      {links.map(({ from, to, kind, notes, latencyMs }) => (
        <li key={`${from} ${to}`} class={kind}>
          {from} → {to}:{' '}
          {[...notes, ...(latencyMs === null ? [] : [latency(latencyMs)])].join(', ') || 'not measured'}
        </li>
      ))}
    </ul>
  );
}
