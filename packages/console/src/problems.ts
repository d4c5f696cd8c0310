/** What is wrong with a cluster, each in a sentence, with what to do about it. */
import type { Answers } from './api.ts';
import { counted, listed } from './words.ts';

type Health = Answers['cluster']['health'];
type Replicas = Answers['cluster']['replicas'];

export interface Problem {
  readonly what: string;
  readonly todo: string;
  readonly isSevere?: boolean;
}

const DISK_WORDS: Readonly<Record<string, string>> = {
  full: 'The disk of {} is full.',
  quota: 'The disk quota of {} is used up.',
  failing: 'The disk of {} refuses writes.',
};

/** Replicas differ by what is on its way: a node that lacks more than this, and more than that share, is behind. */
const LACKED_MIN = 100;
const LACKED_SHARE = 0.01;

export function problemsOf({ status, nodes }: Health, replicas: Replicas | undefined): Problem[] {
  const problems: Problem[] = [];
  const down = nodes.filter((node) => node.status === 'DOWN').map(({ id }) => id);
  if (status === 'DOWN')
    problems.push({
      what: 'Some partitions cannot be read or written.',
      todo: 'Too few of their nodes are there for a majority.',
      isSevere: true,
    });
  if (down.length > 0) {
    const [are, it, catches] =
      down.length === 1 ? ['is', 'it', 'it then catches'] : ['are', 'them', 'they then catch'];
    problems.push({
      what: `${listed(down)} ${are} down.`,
      todo: `Start ${it} again: ${catches} up by ${it === 'it' ? 'itself' : 'themselves'}.`,
    });
  }
  for (const [node, lacked] of lackedBy(replicas))
    problems.push({
      what: `${node} is catching up.`,
      todo: `It lacks ${counted(lacked, 'record')}, and gets them by itself.`,
    });
  for (const node of nodes) {
    const { id, disk, clockAheadMs, withoutVote, isSilent, isOpen, lostRecords, isIndexCorrupt } = node;
    if (lostRecords !== undefined)
      problems.push({
        what: `${id} has ${counted(lostRecords.count, 'corrupt record')} with no intact copy: ${lostRecords.first.map(({ partitionId, version }) => `${partitionId} ${version}`).join(', ')}.`,
        todo: 'Restore one replica from a backup, write the key again, or trim the partition.',
        isSevere: true,
      });
    if (isIndexCorrupt)
      problems.push({
        what: `The index of ${id} is corrupt.`,
        todo: 'Restart the node to rebuild it.',
        isSevere: true,
      });
    if (disk !== undefined)
      problems.push({
        what: (DISK_WORDS[disk] ?? 'The disk of {} refuses writes.').replace('{}', id),
        todo: 'Free space, trim partitions, or replace the disk. Reads go on, and the other nodes take the writes.',
        isSevere: true,
      });
    if (clockAheadMs !== undefined)
      problems.push({
        what: `The clock of ${id} is ${Math.abs(Math.round(clockAheadMs / 1000))} s ${clockAheadMs < 0 ? 'behind' : 'ahead'}.`,
        todo: 'Set it right. No restart is needed.',
      });
    if (withoutVote !== undefined)
      problems.push({
        what: `${id} is catching up with ${withoutVote.partitions} partitions.`,
        todo:
          withoutVote.waitsFor.length > 0
            ? `It waits for ${listed(withoutVote.waitsFor)}.`
            : 'It counts toward a majority again when it is done.',
      });
    if (isSilent) problems.push({ what: `${id} answers slowly.`, todo: 'Look at its CPU and memory.' });
    if (isOpen)
      problems.push({
        what: `Whoever reaches ${id} can read and change everything.`,
        todo: 'Give your services tokens, and set access to tokens.',
      });
  }
  return problems;
}

/** Of the partitions that differ most. */
function lackedBy(replicas: Replicas | undefined): [node: string, records: number][] {
  const sums = new Map<string, { lacked: number; held: number }>();
  for (const { records: most, replicas: ofOne } of replicas?.partitions ?? [])
    for (const { node, records, state } of ofOne) {
      const { lacked, held } = sums.get(node) ?? { lacked: 0, held: 0 };
      sums.set(node, { lacked: lacked + (state === 'behind' ? most - records : 0), held: held + most });
    }
  return [...sums].flatMap(([node, { lacked, held }]) =>
    lacked > LACKED_MIN && lacked > LACKED_SHARE * held ? [[node, lacked]] : [],
  );
}
