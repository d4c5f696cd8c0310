/** The healing history: one sentence per incident, the mechanisms that did the work, and the steps. */
import { useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { bytes, counted, instant, number } from '../../format-numbers-and-times.ts';
import { useLive } from '../../live.ts';
import type { Loss } from '../../losses.ts';
import { Button, Card, FailureNote, Time } from '../../parts/basics.tsx';
import { LossExtent } from '../loss/loss-notice.tsx';
import { type Incident, minorOf, outcomeOf, outstandingOf, placed, workOf } from './incidents.ts';

const INCIDENTS_FIRST = 20;
const INCIDENTS_MAX = 1000;

export function Timeline({ losses }: { losses: readonly Loss[] }) {
  const [limit, setLimit] = useState(INCIDENTS_FIRST);
  const { value, failure, refresh } = useLive(
    () => api.healing.history.query({ limit }),
    limit === INCIDENTS_FIRST ? 2000 : 10_000,
  );
  const showOlder = () => {
    setLimit(Math.min(5 * limit, INCIDENTS_MAX));
    refresh();
  };
  const [showsMinor, setShowsMinor] = useState(false);
  const minor = new Set(minorOf(value?.incidents ?? []));
  const shown = value?.incidents.filter((incident) => showsMinor || !minor.has(incident));
  return (
    <Card
      title="History"
      aside={
        minor.size > 0 && (
          <Button
            label={`${showsMinor ? 'Hide' : 'Show'} ${counted(minor.size, 'minor incident')}`}
            onClick={() => setShowsMinor(!showsMinor)}
          />
        )
      }
    >
      <FailureNote failure={failure} />
      {value?.incidents.length === 0 && (
        <p class="hint">
          No incidents are recorded. When a node goes down, replicas differ or a block is corrupt, this
          timeline shows what happened and what repaired it.
        </p>
      )}
      <ol class="timeline">
        {shown?.map((incident) => (
          <IncidentItem key={incident.id} incident={incident} losses={losses} />
        ))}
      </ol>
      {value?.hasMore && limit < INCIDENTS_MAX && (
        <Button label="Show older incidents" kind="plain older" onClick={showOlder} />
      )}
      {value && value.warnings.length > 0 && <p class="hint">{value.warnings.join(' ')}</p>}
      {value?.isFiltered && value.incidents.length > 0 && (
        <p class="hint">The counts cover only the partitions of your token.</p>
      )}
    </Card>
  );
}

function IncidentItem({ incident, losses }: { incident: Incident; losses: readonly Loss[] }) {
  const [isOpen, setIsOpen] = useState(false);
  const { tone, text, summary, hasBar } = outcomeOf(incident, losses);
  const work = workOf(incident);
  const outstanding = outstandingOf(incident);
  return (
    <li class={tone}>
      <div class="buttons hint">
        <Time at={incident.startedAt} />
        <span class={`badge ${tone}`}>{text}</span>
        {incident.entries.length > 0 && (
          <Button
            label={counted(incident.entries.length, 'step')}
            kind="bare"
            aria-expanded={isOpen}
            onClick={() => setIsOpen(!isOpen)}
          />
        )}
      </div>
      <p>{summary}</p>
      {incident.loss?.status === 'acknowledged' && <LossExtent loss={incident.loss} />}
      {work.length > 0 && (
        <>
          {hasBar && (
            <div class="shares">
              {work.map(({ key, records }) => (
                <span key={key} class={key} style={{ flexGrow: records }} />
              ))}
              {outstanding > 0 && <span class="outstanding" style={{ flexGrow: outstanding }} />}
            </div>
          )}
          <ul class="keys buttons" aria-label="Records repaired">
            {work.map(({ key, name, records }) => (
              <li key={key} class={key}>
                {name} <strong>{number(records)}</strong>
              </li>
            ))}
          </ul>
        </>
      )}
      {isOpen && <Steps incident={incident} />}
    </li>
  );
}

function Steps({ incident }: { incident: Incident }) {
  const { entries, partitions, hasMorePartitions } = incident;
  return (
    <div class="steps">
      <ol>
        {placed(entries).map(({ id, kind, summary, observer, startMs, left, width }) => (
          <li key={id}>
            <time title={instant(startMs)}>{instant(startMs).slice(11, 19)}</time>
            <span>
              {summary}
              {kind === 'node-down' && ` Seen by ${observer}.`}
            </span>
            <span class="track">
              <span class={kind} style={{ marginLeft: `${left}%`, width: `${width}%` }} />
            </span>
          </li>
        ))}
      </ol>
      {partitions.length > 0 && (
        <p class="buttons">
          {incident.bytes > 0 ? `${bytes(incident.bytes)} delivered to:` : 'Partitions:'}
          {partitions.map((name) => (
            <a key={name} href={`#/partitions/${name}`}>
              {name}
            </a>
          ))}
          {hasMorePartitions && 'and more'}
        </p>
      )}
    </div>
  );
}
