/** Links to the consoles of the other nodes, for when the server of this page stops responding. */
import { api, type Health } from '../api.ts';
import type { Failure } from '../failure.ts';
import { useLive } from '../live.ts';

interface OtherConsolesProps {
  /** The last known health. */
  readonly health: Health | undefined;
  readonly failure: Failure | undefined;
}

const SERVER_GONE = ['UNREACHABLE', 'UNAVAILABLE', 'CLOSED'];

const originOf = (url: string) => new URL(url).origin.replace('//localhost', '//127.0.0.1');

export function OtherConsoles({ health, failure }: OtherConsolesProps) {
  // The layout is fetched while the server still responds. Unlike the health, it lists the nodes for every token.
  const layout = useLive(() => api.cluster.layout.query(), 30_000).value;
  if (!SERVER_GONE.includes(failure?.code ?? '')) return null;
  const others = (layout?.nodes ?? []).filter(
    ({ url }) => /^https?:/.test(url) && originOf(url) !== originOf(location.href),
  );
  if (others.length === 0) return null;
  const wasDown = (id: string) => health?.nodes.some((node) => node.id === id && node.status === 'DOWN');
  return (
    <p class="note">
      Try the console of another node:{' '}
      {others.map(({ id, url }, i) => (
        <span key={id}>
          {i > 0 && ', '}
          <a href={new URL(location.hash, url).href}>{id}</a>
          {wasDown(id) && ' (was down)'}
        </span>
      ))}
      .
    </p>
  );
}
