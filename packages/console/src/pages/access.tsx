/** The Access page: lists, creates and revokes tokens. */
import { MendlogError } from '@mendlog/core';
import { CLUSTER_OPERATIONS, PARTITION_OPERATIONS } from '@mendlog/core/cluster';
import { useState } from 'preact/hooks';
import { api, token as ownToken, type Responses } from '../api.ts';
import { counted, DAY_MS, few, time } from '../format-numbers-and-times.ts';
import { useLive } from '../live.ts';
import { Action, Button, Card, Dialog, FailureNote, Form, Input, Table, Time } from '../parts/basics.tsx';
import { patternsIn, toggled } from '../search/address.ts';
import { daysIn } from '../typed-numbers.ts';

type Token = Responses['tokens']['list']['tokens'][number];

const LIFETIME_MS_MAX = 3650 * DAY_MS;

export function AccessPage() {
  const tokens = useLive(() => api.tokens.list.query(), 5000);
  const [isCreating, setIsCreating] = useState(false);
  const [revoking, setRevoking] = useState<Token>();
  const all = tokens.value?.tokens ?? [];
  const close = () => {
    setIsCreating(false);
    setRevoking(undefined);
    tokens.refresh();
  };
  return (
    <Card
      title="Tokens"
      aside={
        <button type="button" onClick={() => setIsCreating(true)}>
          Create
        </button>
      }
    >
      <FailureNote failure={tokens.failure} />
      {tokens.value && all.length === 0 && (
        <p>No tokens yet. Give each service its own, with only the permissions it needs.</p>
      )}
      {all.length > 0 && (
        <Table
          head={[
            'Name',
            'Id',
            'Permissions',
            'Created',
            'Expires',
            'State',
            <th scope="col">
              <span class="unseen">Revoke</span>
            </th>,
          ]}
        >
          {all.map((token) => (
            <tr key={token.id}>
              <th scope="row" class="names">
                {token.name}
              </th>
              <td>
                <code>{token.id}</code> {token.id === ownToken.id() && <span class="hint">yours</span>}
              </td>
              <td class="names">{grantsOf(token)}</td>
              <td>
                <Time at={token.createdAt} />
              </td>
              <td>
                <Time at={token.expiresAt} />
              </td>
              <td>{token.state}</td>
              <td>
                {token.state === 'valid' && (
                  <Button
                    label="Revoke"
                    aria-label={`Revoke ${nameOf(token, all)}`}
                    kind="danger"
                    onClick={() => setRevoking(token)}
                  />
                )}
              </td>
            </tr>
          ))}
        </Table>
      )}
      {ownToken.id() && (
        <p class="hint">
          These are your token and those issued from it. With the cluster secret,{' '}
          <code>mendlog token list</code> shows all.
        </p>
      )}
      {isCreating && <CreateDialog all={all} onClose={close} />}
      {revoking && <RevokeDialog token={revoking} all={all} onClose={close} />}
    </Card>
  );
}

interface DialogProps {
  readonly all: readonly Token[];
  readonly onClose: () => void;
}

/** A token's name, with its ID if another token has that name too. */
function nameOf({ id, name }: Token, all: readonly Token[]): string {
  return all.some((other) => other.name === name && other.id !== id) ? `${name} (${id})` : name;
}

/** The valid tokens that were issued from a token, directly or not. */
function descendantsOf({ id }: Token, all: readonly Token[]): Token[] {
  return all
    .filter(({ issuer, state }) => issuer === id && state === 'valid')
    .flatMap((child) => [child, ...descendantsOf(child, all)]);
}

function RevokeDialog({ token, all, onClose }: DialogProps & { token: Token }) {
  const [unconfirmed, setUnconfirmed] = useState<readonly string[]>();
  const issued = descendantsOf(token, all).map((child) => nameOf(child, all));
  const revoke = async () => {
    const revoked = await api.tokens.revoke.mutate({ id: token.id });
    if (revoked.unconfirmed) setUnconfirmed(revoked.unconfirmed);
    else onClose();
  };
  if (unconfirmed)
    return (
      <Dialog title={`Revoked ${nameOf(token, all)}`} onClose={onClose}>
        <p class="note severe" role="alert">
          Not confirmed by {unconfirmed.join(', ')}. A node that is cut off may still accept the token.
        </p>
      </Dialog>
    );
  return (
    <Dialog title={`Revoke ${nameOf(token, all)}?`} onClose={onClose}>
      <p class="hint">
        Created <Time at={token.createdAt} />. Permissions: {grantsOf(token)}.
      </p>
      <p>Whoever uses this token is refused from now on. This cannot be undone.</p>
      {issued.length > 0 && (
        <p class="note">
          It also revokes {counted(issued.length, 'token')} issued from it: {few(issued)}.
        </p>
      )}
      {token.id === ownToken.id() && (
        <p class="note severe">You are signed in with this token, and will be signed out.</p>
      )}
      <Action label="Revoke token" kind="danger" run={revoke} />
    </Dialog>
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

function CreateDialog({ all, onClose }: DialogProps) {
  const own = all.find(({ id }) => id === ownToken.id());
  const lastMs = own ? Date.parse(own.expiresAt) : Date.now() + LIFETIME_MS_MAX;
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('*');
  const [days, setDays] = useState('');
  const [prefix, setPrefix] = useState('');
  const [chosen, setChosen] = useState(['read']);
  const [created, setCreated] = useState<Responses['tokens']['create']>();
  const toggle = (operation: string) => setChosen(toggled(chosen, operation));
  const create = async () => {
    const patterns = patternsIn(partitions);
    const operations = PARTITION_OPERATIONS.filter((one) => chosen.includes(one));
    if (operations.length > 0 && patterns.length === 0)
      throw new MendlogError('BAD_REQUEST', 'Partitions: enter at least one name, or * for all.');
    const lifetimeMs = daysIn(days, 'The lifetime');
    if (lifetimeMs && Date.now() + lifetimeMs > lastMs)
      throw new MendlogError('BAD_REQUEST', `The token must expire by ${time(lastMs)}.`);
    const response = await api.tokens.create.mutate({
      name: name.trim(),
      ...Object.fromEntries(operations.map((one) => [one, patterns])),
      ...(chosen.includes('observe') ? { observe: true } : {}),
      ...(chosen.includes('operate') ? { operate: true } : {}),
      ...(prefix === '' ? {} : { prefix }),
      ...(lifetimeMs && { expiresAt: Date.now() + lifetimeMs }),
    });
    setCreated(response);
  };
  if (created !== undefined)
    return (
      <Dialog title="Token created" onClose={onClose}>
        <p>
          Its id is <code>{created.id}</code>. Copy the token now: it is shown only once.
        </p>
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
      <Form>
        <Input label="Name" value={name} change={setName} />
        <fieldset>
          <legend>Permissions</legend>
          {[...PARTITION_OPERATIONS, ...CLUSTER_OPERATIONS].map((operation) => (
            <label key={operation} class="choice">
              <input
                type="checkbox"
                checked={chosen.includes(operation)}
                onChange={() => toggle(operation)}
              />
              {operation}
            </label>
          ))}
        </fieldset>
        <Input
          label="Partitions (orders* matches every name that starts with orders)"
          value={partitions}
          change={setPartitions}
        />
        <Input
          label="Prefix (with tenant7. the token sees tenant7.orders as orders)"
          value={prefix}
          change={setPrefix}
        />
        <Input
          label="Expires after (days; by default a year, or with your own token if that is sooner)"
          inputMode="decimal"
          value={days}
          change={setDays}
        />
        <div>
          <Action
            label="Create"
            type="submit"
            run={create}
            isOff={name.trim() === '' || chosen.length === 0}
            context={JSON.stringify([name, partitions, prefix, days, ...chosen])}
          />
        </div>
      </Form>
    </Dialog>
  );
}
