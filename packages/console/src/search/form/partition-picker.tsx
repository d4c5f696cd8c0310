/** Partitions are picked from a list, or typed as names and `prefix*` with commas or spaces between them. */
import { useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { Combobox } from '../../parts/combobox.tsx';
import { usePermissions } from '../../permissions.ts';
import { patternsIn, toggled } from '../address.ts';
import { useQuery } from '../use-query.ts';

const ALL = 'All partitions';
const LISTED_MAX = 1000;
const SHOWN_MAX = 200;

interface PartitionPickerProps {
  readonly value: string;
  readonly onInput: (text: string) => void;
  readonly onPick: (text: string) => void;
}

export function PartitionPicker({ value, onInput, onPick }: PartitionPickerProps) {
  const may = usePermissions();
  const [isOpen, setIsOpen] = useState(false);
  const [isTyping, setIsTyping] = useState(false);
  const chosen = value === '*' ? [] : patternsIn(value);
  const isInName = isTyping && value.endsWith(chosen.at(-1) ?? '');
  const typed = (isInName && chosen.pop()?.replace('*', '')) || '';
  const { value: names = [] } = useQuery(isOpen ? () => namesWith(typed) : undefined, [typed]);
  const options = [...(typed === '' ? [ALL] : []), ...names.filter((name) => may.partition('read', name))]
    .slice(0, SHOWN_MAX)
    .map((text) => ({
      text,
      hint: chosen.includes(text) || (text === ALL && chosen.length === 0) ? '✓' : '',
    }));
  return (
    <Combobox
      label="Partitions"
      kind="picker"
      value={value === '*' ? '' : value}
      attributes={{ placeholder: 'all' }}
      options={options}
      isOpen={isOpen}
      setIsOpen={(opens) => {
        setIsOpen(opens);
        if (!opens) setIsTyping(false);
      }}
      onInput={(text) => {
        setIsTyping(true);
        onInput(text);
      }}
      onPick={({ text }) => {
        setIsTyping(false);
        onPick(text === ALL ? '' : toggled(chosen, text).join());
      }}
    />
  );
}

/**
 * Fetches the partition names that contain `text`. Beyond the first LISTED_MAX partitions, it reliably finds only names
 * that start with it.
 */
async function namesWith(text: string): Promise<string[]> {
  const { list } = api.partitions;
  const { partitions, next } = await list.query({ limit: LISTED_MAX });
  // A page starts after its cursor, and `~` sorts after every character of a name.
  const cursor = text.replace(/.$/, (last) => `${String.fromCharCode(last.charCodeAt(0) - 1)}~`);
  const later = next && text ? (await list.query({ cursor, limit: SHOWN_MAX })).partitions : [];
  const names = new Set([...partitions, ...later].map(({ partitionId }) => partitionId));
  return [...names].filter((name) => name.toLowerCase().includes(text.toLowerCase()));
}
