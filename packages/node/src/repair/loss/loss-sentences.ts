/** Says what is lost, from which period, and what an operator can do. */
import { counted, listed } from '@mendlog/core/repair';
import type { Loss } from '../../protocol/loss-messages.js';

type LossFacts = Omit<Loss, 'summary' | 'advice'>;

const CAUSES: Record<Loss['cause'], (nodes: string) => string> = {
  'corrupt records': (nodes) => `Records on ${nodes} were corrupt, and no replica had an intact copy.`,
  'damaged journal': (nodes) => `The journal on ${nodes} was damaged.`,
  'outdated files': (nodes) => `Files on ${nodes} were older than the last writes.`,
  'damaged store': (nodes) => `The store on ${nodes} was damaged, and has been set aside.`,
  'replaced store': (nodes) => `The data directory on ${nodes} was emptied or replaced.`,
  'corrupt hint': (nodes) => `A hint on ${nodes} was corrupt, and held writes at the level ANY.`,
  'unreadable loss file': (nodes) => `The record of earlier losses on ${nodes}, losses.json, was unreadable.`,
};

const OUTCOMES: Record<Loss['status'], string> = {
  recovering: 'Whether anything is lost will be known once the node has recovered.',
  repaired: 'Every partition had an intact copy.',
  lost: '',
  acknowledged: 'An operator has acknowledged the loss.',
  ended: 'The records have since been restored, overwritten or trimmed.',
};

export function lossSummary(loss: LossFacts): string {
  const { cause, status, nodes } = loss;
  const sentences = [CAUSES[cause](listed(nodes)), OUTCOMES[status]];
  if (status !== 'recovering' && status !== 'repaired') sentences.unshift(extentOf(loss));
  if (status === 'lost' && cause !== 'corrupt records' && cause !== 'corrupt hint')
    sentences.push('Deleted records may have returned.');
  return sentences.filter(Boolean).join(' ');
}

/** Returns advice on what to do about a loss, or an empty string unless the loss awaits an operator. */
export function lossAdvice({ id, cause, status, setAside }: LossFacts): string {
  if (status !== 'lost') return '';
  const places = listed(setAside.map(({ path }) => path));
  const salvage = places && `, or run "mendlog salvage" on ${places} in the data directory`;
  const trim =
    cause === 'corrupt records'
      ? ' If a segment file was removed, put it back and restart the node. Reads of these records fail until they are restored, overwritten or trimmed.'
      : '';
  return `Restore a backup${salvage}.${trim} To clear this report, run "mendlog losses acknowledge ${id}".`;
}

function extentOf(loss: LossFacts): string {
  const { records, isExact, status } = loss;
  const isPast = status !== 'lost';
  if (records === 0)
    return `Acknowledged writes to ${partitionsOf(loss)}${periodOf(loss, 'made')} may ${isPast ? 'have been' : 'be'} lost.`;
  const [one, many] = isPast ? ['was', 'were'] : ['is', 'are'];
  const count = `${isExact ? '' : 'At least '}${counted(records)}`;
  return `${count} of ${partitionsOf(loss)}${periodOf(loss, 'written')} ${records === 1 ? one : many} lost.`;
}

function partitionsOf({ partitions, hasMorePartitions }: LossFacts): string {
  const names = partitions.map(({ partitionId }) => partitionId);
  if (names.length === 0) return 'any partition';
  const known = names.length > 3 ? counted(names.length, 'partition') : listed(names);
  return hasMorePartitions ? `${known} (and possibly others)` : known;
}

/** Describes when the lost data was written, rounded outwards to whole seconds. Empty if that is unknown. */
function periodOf({ writtenFrom, writtenTo }: LossFacts, verb: string): string {
  const clock = (time: string, round: typeof Math.floor): string =>
    new Date(1000 * round(Date.parse(time) / 1000)).toISOString().replace('T', ' ').slice(0, -5);
  const [from, to] = [
    writtenFrom && clock(writtenFrom, Math.floor),
    writtenTo && clock(writtenTo, Math.ceil),
  ];
  if (!to) return '';
  return from ? `, ${verb} between ${from} and ${to} UTC,` : `, ${verb} before ${to} UTC,`;
}
