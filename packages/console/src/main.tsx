/** The console's entry point: sign-in, navigation and routing. */
import { render } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { FirstLog } from './parts/first-log.tsx';
import { forgetQueries } from './search/form/recent-queries.ts';
import './style.css';
import './search/search.css';
import './healing/healing.css';
import { api, token } from './api.ts';
import { pause, useLive } from './live.ts';
import { lossIn } from './losses.ts';
import { AccessPage } from './pages/access.tsx';
import { ClusterPage } from './pages/cluster.tsx';
import { HealingPage } from './pages/healing.tsx';
import { PartitionPage } from './pages/partition.tsx';
import { PartitionsPage } from './pages/partitions.tsx';
import { SearchPage } from './pages/search.tsx';
import { FailureNote } from './parts/basics.tsx';
import { OtherConsoles } from './parts/other-consoles.tsx';
import { fetchGrants, PermissionsProvider, permissionsOf } from './permissions.ts';
import { badgeOf } from './problems.ts';

/** Returns the current route, parsed from a URL hash of the form `#/page/name?parameters`. */
function useRoute(): { readonly path: readonly string[]; readonly parameters: string } {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const change = () => setHash(location.hash);
    window.addEventListener('hashchange', change);
    return () => window.removeEventListener('hashchange', change);
  }, []);
  const [path = '', ...parameters] = hash.replace(/^#\/?/, '').split('?');
  return { path: path.split('/').map(decodeURIComponent), parameters: parameters.join('?') };
}

const HEALTH_TIMEOUT_MS = 10_000;

/** Fetches the health with a timeout, because a request to a frozen server or a lost machine would never fail. */
function fetchHealth() {
  const signal = AbortSignal.timeout(HEALTH_TIMEOUT_MS);
  // The signal ends a batch of calls only if all of them have one.
  const late = pause(HEALTH_TIMEOUT_MS).then(() => Promise.reject(signal.reason));
  return Promise.race([api().cluster.health.query(undefined, { signal }), late]);
}

function App() {
  const [shown, setShown] = useState(token.get());
  const grants = useLive(fetchGrants, 30_000, shown);
  const permissions = useMemo(() => permissionsOf(grants.value ?? {}), [grants.value]);
  const change = (text: string) => {
    if (text === '') forgetQueries();
    token.set(text);
    setShown(text);
  };
  if (grants.value === undefined) {
    if (grants.failure?.code === 'UNAUTHORIZED')
      return <SignIn why={shown === '' ? '' : grants.failure.message} signIn={change} />;
    return (
      <main>
        <FailureNote failure={grants.failure} />
        <p role="status">{grants.failure ? 'Reconnecting automatically…' : 'Connecting…'}</p>
      </main>
    );
  }
  return (
    <PermissionsProvider value={permissions}>
      <Signed
        signOut={shown === '' ? undefined : () => change('')}
        isObserver={permissions.cluster('observe')}
      />
    </PermissionsProvider>
  );
}

function SignIn({ why, signIn }: { why: string; signIn: (token: string) => void }) {
  const [typed, setTyped] = useState('');
  const submit = (event: Event) => {
    event.preventDefault();
    signIn(typed.trim());
  };
  return (
    <main class="sign-in">
      <h1>Mendlog</h1>
      <form class="form tall" onSubmit={submit}>
        <label>
          Access token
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
            Sign in
          </button>
        </div>
        <p class="hint">
          Create a token with <code>mendlog token create</code>. Closing this tab signs you out.
        </p>
      </form>
    </main>
  );
}

function Signed({ signOut, isObserver }: { signOut: (() => void) | undefined; isObserver: boolean }) {
  const { path, parameters } = useRoute();
  const [page = '', name] = path;
  const health = useLive(fetchHealth, 2000);
  const { value, failure } = health;
  const pages = [...(isObserver ? ['cluster'] : []), 'healing', 'partitions', 'search', 'access'];
  const current = pages.includes(page) ? page : isObserver ? 'cluster' : 'partitions';
  const badge = value && badgeOf(failure ? undefined : value);
  const losses = value?.losses ?? [];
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
        {badge && <span class={`status ${badge.kind}`}>{badge.text}</span>}
        {signOut && (
          <button type="button" class="plain" onClick={signOut}>
            Sign out
          </button>
        )}
      </header>
      <main class={current}>
        <h1 class="unseen">{name ?? titleOf(current)}</h1>
        <FailureNote failure={failure} />
        <OtherConsoles health={value} failure={failure} />
        {['cluster', 'partitions'].includes(current) && name === undefined && <FirstLog />}
        {current === 'cluster' && value && <ClusterPage health={value} isStale={failure !== undefined} />}
        {current === 'healing' && value && (
          <HealingPage health={value} refreshHealth={health.refresh} parameters={parameters} />
        )}
        {current === 'partitions' &&
          (name === undefined ? (
            <PartitionsPage losses={losses} />
          ) : (
            <PartitionPage name={name} loss={lossIn(losses, name)} />
          ))}
        {current === 'search' && <SearchPage parameters={parameters} />}
        {current === 'access' && <AccessPage />}
      </main>
    </>
  );
}

const place = document.getElementById('app');
if (place !== null) render(<App />, place);
