/** Creates a partition, or changes the options of one. */
import { useState } from 'preact/hooks';
import { api, type Responses } from '../api.ts';
import { Action, Dialog } from './basics.tsx';

type Details = Responses['partitions']['get'];
type Consistency = NonNullable<Details['consistency']>;

const LEVELS: readonly Consistency[] = ['ONE', 'TWO', 'THREE', 'QUORUM', 'ALL'];
const DAY_MS = 24 * 3600 * 1000;

/** Parses a limit and multiplies it by `factor`. Returns undefined, meaning no limit, for an empty field. */
function amount(text: string, factor = 1): number | undefined {
  return text.trim() === '' ? undefined : Math.round(Number(text) * factor);
}

export function PartitionForm({ details, onClose }: { details?: Details; onClose: () => void }) {
  const { retention = {} } = details ?? {};
  const [name, setName] = useState(details?.partitionId ?? '');
  const [days, setDays] = useState(retention.maxAgeMs === undefined ? '' : `${retention.maxAgeMs / DAY_MS}`);
  const [records, setRecords] = useState(`${retention.maxRecords ?? ''}`);
  const [level, setLevel] = useState<Consistency | ''>(details?.consistency ?? '');
  const save = async () => {
    const limits = { maxAgeMs: amount(days, DAY_MS), maxRecords: amount(records) };
    const { maxAgeMs = null, maxRecords = null } = limits;
    const { create, update } = api().partitions;
    await (details === undefined
      ? create.mutate({
          partitionId: name,
          ...(level === '' ? {} : { consistency: level }),
          ...((maxAgeMs ?? maxRecords) === null ? {} : { retention: limits }),
        })
      : update.mutate({
          partitionId: name,
          consistency: level || null,
          retention: { maxAgeMs, maxRecords },
        }));
    onClose();
  };
  const limit = (label: string, value: string, change: (text: string) => void) => (
    <label>
      {label}
      <input
        type="number"
        min="0"
        value={value}
        onInput={({ currentTarget }) => change(currentTarget.value)}
      />
    </label>
  );
  return (
    <Dialog title={details === undefined ? 'Create a partition' : `Options of ${name}`} onClose={onClose}>
      <div class="form tall">
        {details === undefined && (
          <label>
            Name
            <input type="text" value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} />
          </label>
        )}
        {limit('Retention (days)', days, setDays)}
        {limit('Retention (records)', records, setRecords)}
        <label>
          Consistency
          <select
            value={level}
            onChange={({ currentTarget }) =>
              setLevel(LEVELS.find((one) => one === currentTarget.value) ?? '')
            }
          >
            <option value="">cluster default</option>
            {LEVELS.map((one) => (
              <option key={one}>{one}</option>
            ))}
          </select>
        </label>
        <div>
          <Action label={details === undefined ? 'Create' : 'Save'} run={save} isOff={name === ''} />
        </div>
      </div>
    </Dialog>
  );
}
