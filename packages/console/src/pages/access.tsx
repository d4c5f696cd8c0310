/** The Access page: lists, creates and revokes tokens. */
import { CLUSTER_OPERATIONS, PARTITION_OPERATIONS } from '@mendlog/core/cluster';
import { useState } from 'preact/hooks';
import { api, type Responses } from '../api.ts';
import { useLive } from '../live.ts';
import { Action, Card, Dialog, FailureNote, Time } from '../parts/basics.tsx';

type Token = Responses['tokens']['list']['tokens'][number];

const DAY_MS = 24 * 3600 * 1000;

export function AccessPage() {
  const tokens = useLive(() => api().tokens.list.query(), 5000);
  const [isCreating, setIsCreating] = useState(false);
  const [unconfirmed, setUnconfirmed] = useState<readonly string[]>([]);
  const all = tokens.value?.tokens ?? [];
  return (
    <Card
      title="Tokens"
      aside={
        <button type="button" onClick={() => setIsCreating(true)}>
          Create
        </button>
      }
    >
      <FailureNote failure={tokens.value === undefined ? tokens.failure : undefined} />
      {unconfirmed.length > 0 && (
        <p class="note severe" role="alert">
          Not confirmed by {unconfirmed.join(', ')}. A node that is cut off may still accept the revoked
          token.
        </p>
      )}
      {tokens.value && all.length === 0 && (
        <p>No tokens yet. Give each service its own, with only the permissions it needs.</p>
      )}
      {all.length > 0 && (
        <div class="wide">
          <table>
            <thead>
              <tr>
                <th scope="col">Name</th>
                <th scope="col">Permissions</th>
                <th scope="col">Expires</th>
                <th scope="col">State</th>
                <th scope="col">
                  <span class="unseen">Revoke</span>
                </th>
              </tr>
            </thead>
            <tbody>
              {all.map((token) => (
                <tr key={token.id}>
                  <th scope="row" title={token.id}>
                    {token.name}
                  </th>
                  <td>{grantsOf(token)}</td>
                  <td>
                    <Time at={token.expiresAt} />
                  </td>
                  <td>{token.state}</td>
                  <td>
                    {token.state === 'valid' && (
                      <Action
                        label={`Revoke ${token.name}`}
                        kind="danger"
                        run={async () => {
                          const revoked = await api().tokens.revoke.mutate({ id: token.id });
                          setUnconfirmed(revoked.unconfirmed ?? []);
                          tokens.refresh();
                        }}
                      />
                    )}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {isCreating && (
        <CreateDialog
          onClose={() => {
            setIsCreating(false);
            tokens.refresh();
          }}
        />
      )}
    </Card>
  );
}

function grantsOf(token: Token): string {
  const partitionGrants = PARTITION_OPERATIONS.flatMap((operation) => {
    const patterns = token[operation] ?? [];
    return patterns.length === 0 ? [] : `${operation} ${patterns.join(', ')}`;
  });
  const clusterGrants = CLUSTER_OPERATIONS.filter((operation) => token[operation]);
  const within = token.prefix === undefined ? [] : [`within ${token.prefix}`];
  return [...partitionGrants, ...clusterGrants, ...within].join('; ');
}

function CreateDialog({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('*');
  const [days, setDays] = useState('');
  const [prefix, setPrefix] = useState('');
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set(['read']));
  const [created, setCreated] = useState<Responses['tokens']['create']>();
  const toggle = (what: string) => {
    const after = new Set(chosen);
    if (!after.delete(what)) after.add(what);
    setChosen(after);
  };
  const create = async () => {
    const patterns = partitions.split(/[\s,]+/).filter((pattern) => pattern !== '');
    const grants = Object.fromEntries(
      PARTITION_OPERATIONS.filter((one) => chosen.has(one)).map((one) => [one, patterns]),
    );
    const response = await api().tokens.create.mutate({
      name,
      ...grants,
      ...(chosen.has('observe') ? { observe: true } : {}),
      ...(chosen.has('operate') ? { operate: true } : {}),
      ...(prefix === '' ? {} : { prefix }),
      ...(days === '' ? {} : { expiresAt: Date.now() + Number(days) * DAY_MS }),
    });
    setCreated(response);
  };
  if (created !== undefined)
    return (
      <Dialog title="Token created" onClose={onClose}>
        <p>Copy it now: it is shown only once.</p>
        <p>
          <code class="token">{created.token}</code>
        </p>
        {created.warning !== undefined && (
          <p class="note severe" role="alert">
            {created.warning}
          </p>
        )}
      </Dialog>
    );
  return (
    <Dialog title="Create a token" onClose={onClose}>
      <div class="form tall">
        <label>
          Name
          <input type="text" value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} />
        </label>
        <fieldset>
          <legend>Permissions</legend>
          {[...PARTITION_OPERATIONS, ...CLUSTER_OPERATIONS].map((operation) => (
            <label key={operation} class="choice">
              <input type="checkbox" checked={chosen.has(operation)} onChange={() => toggle(operation)} />
              {operation}
            </label>
          ))}
        </fieldset>
        <label>
          Partitions (orders* matches every name that starts with orders)
          <input
            type="text"
            value={partitions}
            onInput={({ currentTarget }) => setPartitions(currentTarget.value)}
          />
        </label>
        <label>
          Prefix (with tenant7. the token sees tenant7.orders as orders)
          <input type="text" value={prefix} onInput={({ currentTarget }) => setPrefix(currentTarget.value)} />
        </label>
        <label>
          Expires after (days; by default a year, or with your own token if that is sooner)
          <input
            type="number"
            min="1"
            max="3650"
            value={days}
            onInput={({ currentTarget }) => setDays(currentTarget.value)}
          />
        </label>
        <div>
          <Action label="Create" run={create} isOff={name === '' || chosen.size === 0} />
        </div>
      </div>
    </Dialog>
  );
}
