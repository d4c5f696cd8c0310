/** The console: a page for each question that people have about a cluster. */
import { render } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import 'uplot/dist/uPlot.min.css';
import './style.css';
import { api, token } from './api.ts';
import { useLive } from './live.ts';
import { AccessPage } from './pages/access.tsx';
import { ClusterPage } from './pages/cluster.tsx';
import { HealingPage } from './pages/healing.tsx';
import { PartitionPage } from './pages/partition.tsx';
import { PartitionsPage } from './pages/partitions.tsx';
import { FailureNote } from './parts/basics.tsx';
import { fetchGrants, PermissionsProvider, permissionsOf } from './permissions.ts';

const STATUS_WORDS = { UP: 'All up', DEGRADED: 'Needs a look', DOWN: 'Down' } as const;

function usePath(): readonly string[] {
  const read = () => location.hash.replace(/^#\/?/, '').split('/').map(decodeURIComponent);
  const [path, setPath] = useState(read);
  useEffect(() => {
    const change = () => setPath(read());
    window.addEventListener('hashchange', change);
    return () => window.removeEventListener('hashchange', change);
  }, []);
  return path;
}

function App() {
  const [shown, setShown] = useState(token.get());
  const grants = useLive(fetchGrants, 30_000, shown);
  const permissions = useMemo(() => permissionsOf(grants.value ?? {}), [grants.value]);
  const change = (text: string) => {
    token.set(text);
    setShown(text);
  };
  if (grants.value === undefined) {
    if (grants.failure?.code === 'UNAUTHORIZED')
      return <SignIn why={shown === '' ? '' : grants.failure.message} enter={change} />;
    return (
      <main>
        <FailureNote failure={grants.failure} />
        <p role="status">
          {grants.failure ? 'The page goes on by itself when there is an answer.' : 'Connecting…'}
        </p>
      </main>
    );
  }
  return (
    <PermissionsProvider value={permissions}>
      <Signed
        leave={shown === '' ? undefined : () => change('')}
        isObserver={permissions.cluster('observe')}
      />
    </PermissionsProvider>
  );
}

function SignIn({ why, enter }: { why: string; enter: (token: string) => void }) {
  const [typed, setTyped] = useState('');
  const submit = (event: Event) => {
    event.preventDefault();
    enter(typed.trim());
  };
  return (
    <main class="sign-in">
      <h1>Mendlog</h1>
      <form class="form tall" onSubmit={submit}>
        <label>
          This cluster asks for a token
          <input
            type="password"
            value={typed}
            autocomplete="off"
            placeholder="mendlog_…"
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        </label>
        {why !== '' && (
          <p class="note severe" role="alert">
            {why}
          </p>
        )}
        <div>
          <button type="submit" disabled={typed.trim() === ''}>
            Enter
          </button>
        </div>
        <p class="hint">
          <code>mendlog token create</code> makes one. It is forgotten when you close this tab.
        </p>
      </form>
    </main>
  );
}

function Signed({ leave, isObserver }: { leave: (() => void) | undefined; isObserver: boolean }) {
  const [page = '', name] = usePath();
  const health = useLive(() => api().cluster.health.query(), 2000);
  const { value, failure } = health;
  const pages = [...(isObserver ? ['cluster', 'healing'] : []), 'partitions', 'access'];
  const current = pages.includes(page) ? page : (pages[0] ?? '');
  const titleOf = (id: string) => id.charAt(0).toUpperCase() + id.slice(1);
  useEffect(() => {
    document.title = `${name ?? titleOf(current)} - Mendlog`;
  }, [current, name]);
  return (
    <>
      <header class="top">
        <a class="brand" href="#/">
          Mendlog
        </a>
        <nav aria-label="Pages">
          {pages.map((id) => (
            <a key={id} href={`#/${id}`} aria-current={id === current ? 'page' : undefined}>
              {titleOf(id)}
            </a>
          ))}
        </nav>
        {value && <span class={`status ${value.status.toLowerCase()}`}>{STATUS_WORDS[value.status]}</span>}
        {leave && (
          <button type="button" class="plain" onClick={leave}>
            Leave
          </button>
        )}
      </header>
      <main>
        <h1 class="unseen">{name ?? titleOf(current)}</h1>
        <FailureNote failure={failure} />
        {current === 'cluster' && value && <ClusterPage health={value} />}
        {current === 'healing' && <HealingPage />}
        {current === 'partitions' &&
          (name === undefined ? <PartitionsPage /> : <PartitionPage name={name} />)}
        {current === 'access' && <AccessPage />}
      </main>
    </>
  );
}

const place = document.getElementById('app');
if (place !== null) render(<App />, place);
