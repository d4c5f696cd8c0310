/** The Cluster page: current problems, node status and recent metrics. */
import { api, type Health, type Responses } from '../api.ts';
import { bytes, duration, number } from '../format-numbers-and-times.ts';
import type { NodeHealth } from '../healing/network/links.ts';
import { useVerification } from '../healing/verification/use-verification.ts';
import { useLive } from '../live.ts';
import { useObservations } from '../observations.ts';
import { Card, FailureNote, Table, Time } from '../parts/basics.tsx';
import { Move } from '../parts/move.tsx';
import { Legend, Plot } from '../parts/plot.tsx';
import { ProblemNotes } from '../parts/problem-notes.tsx';
import { ProcessButton } from '../parts/process-button.tsx';
import { usePermissions } from '../permissions.ts';
import { problemsOf } from '../problems.ts';

type History = Responses['cluster']['history'];
type Process = Responses['processes']['list']['processes'][number];
type Point = History['nodes'][number]['points'][number];

const PLOTS: readonly { title: string; unit: string; measure: (point: Point, seconds: number) => number }[] =
  [
    { title: 'Records written', unit: 'per second', measure: ({ records }, seconds) => records / seconds },
    { title: 'Reads', unit: 'per second', measure: ({ reads }, seconds) => reads / seconds },
    { title: 'Write latency', unit: 'p99, ms', measure: ({ writeP99Ms }) => writeP99Ms },
    { title: 'Read latency', unit: 'p99, ms', measure: ({ readP99Ms }) => readP99Ms },
    { title: 'Failed requests', unit: 'per second', measure: ({ failed }, seconds) => failed / seconds },
    { title: 'Read repairs', unit: 'per second', measure: (point, seconds) => point.readRepairs / seconds },
  ];

/** `isStale` means that the health could not be fetched again, and is the last one known. */
export function ClusterPage({ health, isStale }: { health: Health; isStale: boolean }) {
  const { value: history, failure } = useLive(() => api.cluster.history.query(), 5000);
  const supervised = useLive(() => api.processes.list.query(), 1000);
  const { found, verdict } = useVerification(health);
  const observations = useObservations();
  const mayKill = usePermissions().cluster('operate');
  const processes = new Map((supervised.value?.processes ?? []).map((process) => [process.node, process]));
  return (
    <>
      {!isStale && <ProblemNotes problems={problemsOf(health, found, observations)} verdict={verdict} />}
      <Move />
      <Card title={isStale ? 'Nodes, as last seen' : 'Nodes'}>
        <Nodes health={health} history={history} processes={processes} changed={supervised.refresh} />
        {processes.size > 0 && mayKill && (
          <p class="hint">
            Kill a node, keep writing, and start it again. <a href="#/healing">Healing</a> shows how it
            catches up.
          </p>
        )}
      </Card>
      <Card
        title="Last ten minutes"
        aside={<Legend names={(history?.nodes ?? []).map(({ node }) => node)} />}
      >
        <FailureNote failure={history === undefined ? failure : undefined} />
        <div class="plots">
          {history && PLOTS.map((plot) => <HistoryPlot key={plot.title} {...plot} history={history} />)}
        </div>
      </Card>
    </>
  );
}

interface NodesProps {
  readonly health: Health;
  readonly history: History | undefined;
  readonly processes: ReadonlyMap<string, Process>;
  readonly changed: () => void;
}

function Nodes({ health, history, processes, changed }: NodesProps) {
  const may = usePermissions();
  const isControlled = processes.size > 0 && may.startNodes;
  return (
    <Table
      head={[
        'Node',
        'State',
        isControlled && 'Actions',
        ...['Partitions', 'Records', 'CPU', 'Free disk'].map((numbers) => ({ numbers })),
        <th scope="col" class="number" title="At the growth of the last hour">
          Full in
        </th>,
        'Started',
        'Version',
        'Address',
      ]}
    >
      {health.nodes.map((node) => {
        const { id, url, partitions, records } = node;
        const process = processes.get(id);
        const own = history?.nodes.find((one) => one.node === id);
        return (
          <tr key={id}>
            <th scope="row">{id}</th>
            <td>
              <State node={node} process={process} />
            </td>
            {isControlled && (
              <td>
                <ProcessButton node={id} isRunning={process?.isRunning ?? false} changed={changed} />
              </td>
            )}
            <td class="number">{partitions === undefined ? '' : number(partitions)}</td>
            <td class="number">{records === undefined ? '' : number(records)}</td>
            <td class="number">{own && `${Math.round(own.cores * 100)} %`}</td>
            <td class="number">{own?.diskFreeBytes !== undefined && bytes(own.diskFreeBytes)}</td>
            <td class="number">
              {own?.diskDaysLeft !== undefined && duration(own.diskDaysLeft * 86_400_000)}
            </td>
            <td>{own && <Time at={own.startedAt} />}</td>
            <td>{own?.version}</td>
            <td class="address">{url}</td>
          </tr>
        );
      })}
    </Table>
  );
}

function State({ node, process }: { node: NodeHealth; process: Process | undefined }) {
  if (node.status === 'UP') return <span class="state up">up</span>;
  if (process?.isStarting) return <span class="state">starting</span>;
  if (node.refusal !== undefined) return <span class="state down">refused</span>;
  return <span class="state down">{process?.isRunning ? 'not responding' : 'down'}</span>;
}

function HistoryPlot({ title, unit, measure, history }: (typeof PLOTS)[number] & { history: History }) {
  const stepMs = history.nodes[0]?.stepMs ?? 5000;
  const lines = history.nodes.map(({ node, points }) => ({
    name: node,
    values: points.map((point) => measure(point, stepMs / 1000)),
  }));
  return <Plot title={title} unit={unit} lines={lines} stepMs={stepMs} />;
}
