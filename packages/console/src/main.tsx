/** The console's entry point: sign-in, navigation and routing. */
import { type ComponentChildren, render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { FirstLog } from './parts/first-log.tsx';
import { forgetQueries } from './search/form/recent-queries.ts';
import './style.css';
import './search/search.css';
import './healing/healing.css';
import { api, type Health, token } from './api.ts';
import { isUnconfirmed } from './failure.ts';
import { type Live, pause, useEventValue, useLive } from './live.ts';
import { AccessPage } from './pages/access.tsx';
import { ClusterPage } from './pages/cluster.tsx';
import { HealingPage } from './pages/healing.tsx';
import { PartitionPage } from './pages/partition.tsx';
import { PartitionsPage } from './pages/partitions.tsx';
import { SearchPage } from './pages/search.tsx';
import { Button, FailureNote } from './parts/basics.tsx';
import { NoMajority } from './parts/no-majority.tsx';
import { OtherConsoles } from './parts/other-consoles.tsx';
import { SignIn } from './parts/sign-in.tsx';
import { StandingProvider, UNCONFIRMED, usePermissions } from './permissions.ts';
import { badgeOf } from './problems.ts';

/** Returns the current route, parsed from a URL hash of the form `#/page/name?parameters`. */
function useRoute(): { readonly path: readonly string[]; readonly parameters: string } {
  const hash = useEventValue(window, 'hashchange', () => location.hash);
  const [path = '', ...parameters] = hash.replace(/^#\/?/, '').split('?');
  return { path: path.split('/').map(decoded), parameters: parameters.join('?') };
}

/** Decodes as forms are decoded, which leaves a stray `%` as it is instead of throwing. */
const decoded = (text: string) =>
  new URLSearchParams(`=${text.replace(/[&+]/g, encodeURIComponent)}`).get('') ?? '';

const HEALTH_TIMEOUT_MS = 10_000;

/** Fetches the health with a timeout, because a request to a frozen server or a lost machine would never fail. */
function fetchHealth() {
  const signal = AbortSignal.timeout(HEALTH_TIMEOUT_MS);
  // The signal ends a batch of calls only if all of them have one.
  const late = pause(HEALTH_TIMEOUT_MS).then(() => Promise.reject(signal.reason));
  return Promise.race([api.cluster.health.query(undefined, { signal }), late]);
}

/** Each session starts from nothing, so that it shows no data of the one before. */
function App() {
  const [session, setSession] = useState<{ id: number; refusal?: string }>({ id: 0 });
  const start = (text: string) => {
    if (token.get() !== '') forgetQueries();
    token.set(text);
    setSession({ id: session.id + 1 });
  };
  const refuse = (why: string) => {
    start('');
    setSession({ id: session.id + 1, refusal: why });
  };
  if (session.refusal !== undefined) return <SignIn why={session.refusal} signIn={start} />;
  const signOut = token.get() !== '' && <Button label="Sign out" onClick={() => start('')} />;
  return <Session key={session.id} signOut={signOut} refuse={refuse} />;
}

interface SessionProps {
  readonly signOut: ComponentChildren;
  readonly refuse: (why: string) => void;
}

function Session({ signOut, refuse }: SessionProps) {
  const own = useLive(() => api.tokens.own.query(), 2000);
  const health = useLive(fetchHealth, 2000);
  const refusal = [own.failure, health.failure].find(
    (failure) => failure?.code === 'UNAUTHORIZED' && !failure.details?.hookFailed,
  );
  const isFirstVisit = token.get() === '' && own.value === undefined;
  useEffect(() => refusal && refuse(isFirstVisit ? '' : refusal.message), [refusal]);
  if (refusal) return null;
  const standing = isUnconfirmed(own.failure) ? UNCONFIRMED : own.value;
  if (standing === undefined)
    return (
      <main>
        <FailureNote failure={own.failure} />
        <p role="status">{own.failure ? 'Reconnecting automatically…' : 'Connecting…'}</p>
        {signOut}
      </main>
    );
  return (
    <StandingProvider value={standing}>
      <Pages health={health} signOut={signOut} />
    </StandingProvider>
  );
}

function Pages({ health, signOut }: { health: Live<Health>; signOut: ComponentChildren }) {
  const may = usePermissions();
  const isObserver = may.cluster('observe');
  const { path, parameters } = useRoute();
  const [page = '', name] = path;
  const { value, failure } = health;
  const pages = [...(isObserver ? ['cluster'] : []), 'healing', 'partitions', 'search', 'access'];
  const current = pages.includes(page) ? page : isObserver ? 'cluster' : 'partitions';
  const isServed = may.isConfirmed || (isObserver && ['cluster', 'healing'].includes(current));
  const shown = isServed ? current : undefined;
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
        {signOut}
      </header>
      <main class={current}>
        <h1 class="unseen">{name ?? titleOf(current)}</h1>
        <FailureNote failure={failure} />
        <OtherConsoles health={value} failure={failure} />
        <NoMajority page={current} />
        {may.isConfirmed && ['cluster', 'partitions'].includes(current) && name === undefined && <FirstLog />}
        {shown === 'cluster' && value && <ClusterPage health={value} isStale={failure !== undefined} />}
        {shown === 'healing' && value && (
          <HealingPage health={value} refreshHealth={health.refresh} parameters={parameters} />
        )}
        {shown === 'partitions' &&
          (name === undefined ? (
            <PartitionsPage losses={losses} />
          ) : (
            <PartitionPage key={name} name={name} losses={losses} />
          ))}
        {shown === 'search' && <SearchPage parameters={parameters} />}
        {shown === 'access' && <AccessPage />}
      </main>
    </>
  );
}

const place = document.getElementById('app');
if (place !== null) render(<App />, place);
