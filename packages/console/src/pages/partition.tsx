/** The page of one partition: its options, administrative actions and records. */
import { MendlogError } from '@mendlog/core';
import { useState } from 'preact/hooks';
import { api, type Consumer, consumersOf, type Details } from '../api.ts';
import { bytes, counted, number } from '../format-numbers-and-times.ts';
import { PartitionVerification } from '../healing/verification/verification-table.tsx';
import { useLive } from '../live.ts';
import type { Loss } from '../losses.ts';
import { Action, Button, Card, Dialog, FailureNote, Form, Input } from '../parts/basics.tsx';
import { Consumers } from '../parts/consumers.tsx';
import { PartitionForm } from '../parts/partition-form.tsx';
import { usePermissions } from '../permissions.ts';
import { describeRetention, gapsOf } from '../retention.ts';
import { countIn } from '../typed-numbers.ts';
import { Records } from './records.tsx';

export function PartitionPage({ name, losses }: { name: string; losses: readonly Loss[] }) {
  const may = usePermissions();
  const details = useLive(async () => {
    const found = await api.partitions.get.query({ partitionId: name });
    return { ...found, kept: await describeRetention(found).catch(() => 'unknown') };
  }, 3000);
  const consumers = useLive(() => consumersOf(name), 5000, name);
  const [open, setOpen] = useState<'options' | 'trim' | 'drop'>();
  const close = () => {
    setOpen(undefined);
    details.refresh();
    consumers.refresh();
  };
  const { failure } = details;
  const isDropped = failure?.code === 'NOT_FOUND' && details.value !== undefined;
  const value = isDropped ? undefined : details.value;
  return (
    <>
      <p>
        <a href="#/partitions">All partitions</a>
      </p>
      <Card
        title={name}
        aside={
          value &&
          may.partition('administer', name) && (
            <span class="buttons">
              <Button label="Options" onClick={() => setOpen('options')} />
              <Button label="Trim" onClick={() => setOpen('trim')} />
              <Button label="Drop" kind="danger" onClick={() => setOpen('drop')} />
            </span>
          )
        }
      >
        <FailureNote failure={failure} />
        {value && <Properties details={value} kept={value.kept} />}
        {value && <PartitionVerification partitionId={name} losses={losses} />}
      </Card>
      <Consumers {...consumers} />
      {may.partition('read', name) ? (
        <Records
          partition={name}
          trimmedTo={isDropped ? Number.POSITIVE_INFINITY : (value?.trimmedTo ?? 0)}
          shownErrorCode={failure?.code}
        />
      ) : (
        <p class="note">Your token does not allow reading this partition.</p>
      )}
      {value && open === 'options' && <PartitionForm details={value} onClose={close} />}
      {value && open === 'trim' && (
        <TrimDialog details={value} consumers={consumers.value ?? []} onClose={close} />
      )}
      {value && open === 'drop' && <DropDialog details={value} onClose={close} />}
    </>
  );
}

function Properties({ details, kept }: { details: Details; kept: string }) {
  const { records, bytes: size, primaries, consistency, waitFor, trimmedTo } = details;
  const properties: readonly (readonly [string, string])[] = [
    ['Records', number(records)],
    ['Size', bytes(size)],
    ['Replicas', primaries.join(', ')],
    ['Consistency', consistency ?? 'cluster default'],
    ['Retention', kept],
    ...(waitFor === undefined ? [] : [['Retention waits for', waitFor] as const]),
    ...(trimmedTo > 0 ? [['Trimmed up to', number(trimmedTo)] as const] : []),
  ];
  return (
    <dl>
      {properties.map(([term, text]) => (
        <div key={term}>
          <dt>{term}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}

interface ChangeProps {
  readonly details: Details;
  readonly onClose: () => void;
}

function TrimDialog({ details, consumers, onClose }: ChangeProps & { consumers: readonly Consumer[] }) {
  const { partitionId, head, trimmedTo } = details;
  const [to, setTo] = useState('');
  const gaps = gapsOf(consumers, {
    records: head - trimmedTo,
    deletedRecords: Math.min(Number(to), head) - trimmedTo,
  });
  const trim = async () => {
    const last = countIn(to, 'The last id') ?? 0;
    if (last > head) throw new MendlogError('BAD_REQUEST', `The last id must be at most ${head}.`);
    await api.partitions.trim.mutate({ partitionId, to: last });
    onClose();
  };
  return (
    <Dialog title={`Trim ${partitionId}`} onClose={onClose}>
      <p>Permanently deletes the oldest records from all nodes.</p>
      <Form>
        <Input
          label={`Last id to delete (the newest is ${head})`}
          inputMode="numeric"
          value={to}
          change={setTo}
        />
        {gaps.map((sentence) => (
          <p key={sentence} class="note severe" role="alert">
            {sentence}
          </p>
        ))}
        <div>
          <Action label="Trim" kind="danger" type="submit" run={trim} isOff={to.trim() === ''} context={to} />
        </div>
      </Form>
    </Dialog>
  );
}

function DropDialog({ details: { partitionId, records }, onClose }: ChangeProps) {
  const [typed, setTyped] = useState('');
  const drop = async () => {
    await api.partitions.drop.mutate({ partitionId });
    onClose();
    location.hash = '#/partitions';
  };
  return (
    <Dialog title={`Drop ${partitionId}`} onClose={onClose}>
      <p>Permanently deletes {counted(records, 'record')} and all options from all nodes.</p>
      <Form>
        <Input label="Type the partition name to confirm" value={typed} change={setTyped} />
        <div>
          <Action
            label="Drop partition"
            kind="danger"
            type="submit"
            run={drop}
            isOff={typed !== partitionId}
          />
        </div>
      </Form>
    </Dialog>
  );
}
