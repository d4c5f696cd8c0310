/** Creates a partition, or changes the options of one. */
import { MendlogError } from '@mendlog/core';
import { INTERNAL_PREFIX } from '@mendlog/core/extensions';
import { useState } from 'preact/hooks';
import { api, type Details } from '../api.ts';
import { DAY_MS } from '../format-numbers-and-times.ts';
import { effectsOf } from '../retention.ts';
import { countIn, daysIn } from '../typed-numbers.ts';
import { Action, Choice, Dialog, Form, Input } from './basics.tsx';

const LEVELS = ['ONE', 'TWO', 'THREE', 'QUORUM', 'ALL'] as const;
const DEFAULT_LEVEL = 'cluster default';
const [DAYS, RECORDS] = ['Retention (days)', 'Retention (records)'];

function inputsOf({ partitionId = '', retention = {}, consistency }: Partial<Details> = {}) {
  const { maxAgeMs, maxRecords = '' } = retention;
  const days = maxAgeMs === undefined ? '' : Number((maxAgeMs / DAY_MS).toPrecision(8));
  return {
    name: partitionId,
    days: `${days}`,
    records: `${maxRecords}`,
    level: `${consistency ?? DEFAULT_LEVEL}`,
  };
}

export function PartitionForm({ details, onClose }: { details?: Details; onClose: () => void }) {
  const [opened] = useState(inputsOf(details));
  const [inputs, setInputs] = useState(opened);
  const [effects, setEffects] = useState<readonly string[]>([]);
  const { name: partitionId, days, records, level } = inputs;
  const consistency = LEVELS.find((one) => one === level);
  const bind = (input: keyof typeof inputs) => ({
    value: inputs[input],
    change(text: string) {
      setInputs({ ...inputs, [input]: text });
      setEffects([]);
    },
  });
  const create = async () => {
    // The API accepts such a name, because a restore must create whatever a backup has.
    if (partitionId.startsWith(INTERNAL_PREFIX))
      throw new MendlogError('BAD_REQUEST', `Name: names that start with ${INTERNAL_PREFIX} are reserved.`);
    const retention = { maxAgeMs: daysIn(days, DAYS), maxRecords: countIn(records, RECORDS) };
    const isLimited = (retention.maxAgeMs ?? retention.maxRecords) !== undefined;
    await api.partitions.create.mutate({ partitionId, consistency, ...(isLimited && { retention }) });
    onClose();
  };
  // Only what was edited is sent, because somebody else may have changed the other options meanwhile.
  const update = async () => {
    const retention = {
      ...(days !== opened.days && { maxAgeMs: daysIn(days, DAYS) ?? null }),
      ...(records !== opened.records && { maxRecords: countIn(records, RECORDS) ?? null }),
    };
    const found = effects.length > 0 ? [] : await effectsOf(partitionId, retention);
    if (found.length > 0) return setEffects(found);
    const edited = level !== opened.level && { consistency: consistency ?? null };
    await api.partitions.update.mutate({ partitionId, retention, ...edited });
    onClose();
  };
  return (
    <Dialog title={details ? `Options of ${partitionId}` : 'Create a partition'} onClose={onClose}>
      <Form>
        {!details && <Input label="Name" {...bind('name')} />}
        <Input label={DAYS} inputMode="decimal" {...bind('days')} />
        <Input label={RECORDS} inputMode="numeric" {...bind('records')} />
        <p class="hint">Leave a limit empty for none.</p>
        <Choice label="Consistency" options={[DEFAULT_LEVEL, ...LEVELS]} {...bind('level')} />
        <div>
          <Action
            label={details ? 'Save' : 'Create'}
            type="submit"
            run={details ? update : create}
            isOff={partitionId === '' || effects.length > 0}
            context={JSON.stringify(inputs)}
          />
        </div>
        {effects.length > 0 && (
          <div class="note severe" role="alert">
            {effects.map((sentence) => (
              <p key={sentence}>{sentence}</p>
            ))}
            <Action label="Change the retention" kind="danger" run={update} />
          </div>
        )}
      </Form>
    </Dialog>
  );
}
