/** Says what is lost, from which period, and what an operator can do. */
import { groupValues } from '@mendlog/core';
import { counted, listed } from '@mendlog/core/repair';
import type { Loss } from '../../protocol/loss-messages.ts';

type LossFacts = Omit<Loss, 'summary' | 'advice'>;

const PATHS_MAX = 3;

const CAUSES: Record<Loss['cause'], (nodes: string) => string> = {
  'corrupt records': (nodes) => `Records on ${nodes} were corrupt, and no replica had an intact copy.`,
  'damaged journal': (nodes) => `The journal on ${nodes} was damaged.`,
  'outdated files': (nodes) => `Files on ${nodes} were older than the last writes.`,
  'damaged store': (nodes) => `The store on ${nodes} was damaged, and has been set aside.`,
  'replaced store': (nodes) => `The data directory on ${nodes} was emptied or replaced.`,
  'corrupt hint': (nodes) => `A hint on ${nodes} was corrupt, and held writes at the level ANY.`,
  'corrupt register': (nodes) =>
    `The register of a serial partition that ${nodes} took over had no intact copy.`,
  'restored backups': () =>
    'All nodes were restored from backups of different times, and the records from between them have a gap. An overwritten key leaves one too, so nothing may be missing.',
  'unreadable loss file': (nodes) => `The record of earlier losses on ${nodes}, losses.json, was unreadable.`,
};

const OUTCOMES: Record<Loss['status'], string> = {
  recovering: 'Whether anything is lost will be known once the node has recovered.',
  repaired: 'Every partition had an intact copy.',
  lost: '',
  acknowledged: 'An operator has acknowledged the loss.',
  ended: 'The records have since been restored, overwritten or trimmed.',
};

const RESTORE =
  'restore each partition from a backup under a new name: "mendlog restore LOCATION --cluster URL --partition NAME --into COPY".';
/** With `--overwrite`, the import would replace the values that keys have got since the backup. */
const REPLACE_CORRUPT =
  'From COPY, write the unreadable keys again. Or, for records of any kind, export COPY, and run "mendlog import FILE --data DIR --into NAME" on one stopped replica, without --overwrite.';

export function lossSummary(loss: LossFacts): string {
  const { cause, status } = loss;
  const sentences = [causeOf(loss), OUTCOMES[status]];
  if (status !== 'recovering' && status !== 'repaired') sentences.unshift(extentOf(loss));
  if (status === 'lost' && !cause.startsWith('corrupt')) sentences.push('Deleted records may have returned.');
  return sentences.filter(Boolean).join(' ');
}

/**
 * Returns advice on what to do about a loss, or an empty string unless the loss awaits an operator. No step may remove
 * an intact record, as a trim or the restore of a whole node would.
 */
export function lossAdvice({ id, cause, status, nodes, setAside, missingFiles = [] }: LossFacts): string {
  if (status !== 'lost') return '';
  const isCorrupt = cause === 'corrupt records';
  const putBack =
    missingFiles.length === 1
      ? 'Put the complete file back, and restart its node.'
      : 'Put the complete files back, each on its own node, and restart those nodes.';
  const getBack =
    cause === 'restored backups'
      ? `Check the latest writes. If any are missing and you have a later cluster backup, ${RESTORE}`
      : `To get the records back, ${RESTORE}`;
  return [
    missingFiles.length > 0 ? `${putBack} Otherwise, ${RESTORE}` : getBack,
    isCorrupt && REPLACE_CORRUPT,
    setAside.length > 0 &&
      `You can also run "mendlog salvage" on ${pathsOf(setAside)}, and import its exports under new names.`,
    /^(corrupt|damaged) /.test(cause) &&
      `Check the disk${nodes.length > 1 ? 's' : ''} of ${listed(nodes)} for errors.`,
    `To clear this report, run "mendlog losses acknowledge ${id}".`,
    isCorrupt &&
      'Reads that reach the lost records fail until you restore them, or give them up for good with "mendlog erase NAME --unreadable".',
  ]
    .filter(Boolean)
    .join(' ');
}

function causeOf({ cause, status, nodes, missingFiles = [] }: LossFacts): string {
  // Once the records are back or gone, it is no longer known whether their file was missing.
  if (missingFiles.length === 0 && status !== 'ended') return CAUSES[cause](listed(nodes));
  const unreadable = `Records on ${listed(nodes)} were unreadable, and no replica had an intact copy.`;
  if (missingFiles.length === 0) return unreadable;
  const isOne = missingFiles.every(({ path }) => path === missingFiles[0]?.path);
  return `${unreadable} ${isOne ? 'A file is' : 'Files are'} missing or truncated: ${pathsOf(missingFiles)}.`;
}

/** Names the first few paths with their nodes, as in "log/1 on a and b; log/2 on c". */
function pathsOf(files: Loss['setAside']): string {
  const named = [...groupValues(files, ({ path, node }) => [path, node])].map(
    ([path, nodes]) => `${path} on ${listed(nodes)}`,
  );
  const more = named.length > PATHS_MAX ? [`and ${named.length - PATHS_MAX} more`] : [];
  return [...named.slice(0, PATHS_MAX), ...more].join('; ');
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
