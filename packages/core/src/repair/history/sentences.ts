/** Describes history entries and incidents in English sentences, which claim no more than the entries show. */

import { isCrash, isOfAllNodes, isSharedDowntime } from './downtimes.ts';
import {
  type EntryKind,
  endOf,
  type HistoryEntry,
  isCorruption,
  isDelivery,
  isVerification,
  isVerified,
  NODE_LEFT,
  ofKind,
  periodsOf,
  totalOf,
  UNACKNOWLEDGED,
} from './entries.ts';
import { counted, duration, listed, number } from './phrases.ts';

type Entries = readonly HistoryEntry[];

const MECHANISMS = [
  ['hints-replayed', 'Hints', 'hints'],
  ['read-repair', 'Read repair', 'read repair'],
  ['merkle-repair', 'Merkle repair', 'Merkle repair'],
] as const;

const ASIDE_CAUSES: Readonly<Record<string, string>> = {
  'no quorum': 'a missing quorum',
  disk: 'a slow or hung disk',
  links: 'slow or missing responses between it and its peers',
};

const DISK_CAUSES: Readonly<Record<string, string>> = {
  full: 'a full disk',
  quota: 'an exceeded disk quota',
  failing: 'a failing disk',
};

const HINT_FATES: Readonly<Record<string, string>> = {
  expired: 'expired',
  failed: 'could not be delivered',
  'not stored': 'could not be stored',
};

/**
 * A partly observed period shorter than this is reported as of unknown length. Nodes that stop together see only this
 * much of each other's outage.
 */
const GLIMPSE_MS = 1000;

const UNDELIVERED = 'had been overwritten or trimmed, or arrived without being counted';

const isOngoing = (entries: Entries): boolean => entries.some((entry) => entry.isOngoing);
const was = (entries: Entries): string => (isOngoing(entries) ? 'has been' : 'was');
const nodes = (entries: Entries): string => listed(entries.map(({ node }) => node));
const observers = (entries: Entries): string => listed(entries.map(({ observer }) => observer));
const records = (entries: Entries, what?: string): string => counted(totalOf(entries), what);
const partitions = (entries: Entries): string =>
  listed(entries.flatMap((entry) => entry.partitions.map(({ partitionId }) => partitionId)));

/** Describes how long the entries lasted, such as "for 12 s". Time that several observers have seen counts once. */
function lasting(entries: Entries): string {
  const totalMs = periodsOf(entries).reduce((sum, { durationMs }) => sum + durationMs, 0);
  const total = `${entries.some(isCrash) ? 'up to ' : ''}${duration(totalMs)}`;
  if (entries.every(({ isPartial }) => isPartial))
    return totalMs < GLIMPSE_MS ? 'for an unknown time' : `for at least ${total}`;
  // A partly observed period may be part of another, as when a restarted node has yet to reach a peer that is back.
  const times = periodsOf(entries.filter((entry) => entry.isOngoing || !entry.isPartial)).length;
  return times === 1 ? `for ${total}` : `${times} times for ${total} in all`;
}

/** For each kind of entry, a function that describes one or more such entries in a sentence without a full stop. */
const CLAUSES: Record<EntryKind, (entries: Entries) => string> = {
  'node-down'(all) {
    const shared = all.filter(isSharedDowntime);
    if (shared.length > 1)
      return `${shared.some(isOfAllNodes) ? 'All nodes' : nodes(shared)} were down ${lasting(shared)}`;
    const state = all.every(({ reason }) => reason === 'unreachable')
      ? `unreachable from ${observers(all)}`
      : 'down';
    return `${nodes(all)} ${was(all)} ${state} ${lasting(all)}`;
  },
  'stepped-aside'(all) {
    const causes = listed(all.map(({ reason = '' }) => ASIDE_CAUSES[reason] ?? reason));
    return `${nodes(all)} ${isOngoing(all) ? 'has ' : ''}stepped aside as coordinator ${lasting(all)} because of ${causes}`;
  },
  'writes-refused'(all) {
    const causes = listed(all.map(({ reason = '' }) => DISK_CAUSES[reason] ?? reason));
    return `${nodes(all)} ${isOngoing(all) ? 'has ' : ''}refused writes ${lasting(all)} because of ${causes}`;
  },
  recovery: (all) => `${nodes(all)} ${was(all)} recovering an empty or outdated store ${lasting(all)}`,
  'repair-paused'(all) {
    const lastMs = Math.max(...all.map(endOf));
    const isResumed = !isOngoing(all) && all.some((entry) => !entry.isPartial && endOf(entry) === lastMs);
    return `Repair ${was(all)} paused on ${nodes(all)} ${lasting(all)}${isResumed ? ', and then resumed' : ''}`;
  },
  'corruption-found'(all) {
    const lost = all.some(({ reason }) => reason === 'lost')
      ? ', with no intact copy of some or all on any replica'
      : '';
    return `${nodes(all)} ${isOngoing(all) ? 'has' : 'had'} ${records(all, 'corrupt record')} of ${partitions(all)}${lost}`;
  },
  'corruption-repaired'(all) {
    const copies = totalOf(all) === 1 ? 'an intact copy' : 'intact copies';
    const repairs = [
      ...(all.some(({ reason }) => reason === 'index') ? ['repaired its index'] : []),
      ...(totalOf(all) > 0 ? [`replaced ${records(all)} of ${partitions(all)} with ${copies}`] : []),
    ];
    return `${nodes(all)} found corruption on its disk, and ${repairs.join(' and ')}`;
  },
  'records-erased': (all) =>
    `${records(all)} of ${partitions(all)} ${totalOf(all) === 1 ? 'was' : 'were'} erased by ${all[0]?.reason}`,
  'hints-stored': (all) =>
    `${observers(all)} stored hints for ${records(all)} that ${nodes(all)} had not acknowledged`,
  'hints-dropped': (all) =>
    [...Map.groupBy(all, ({ reason = '' }) => HINT_FATES[reason] ?? 'were dropped')]
      .map(([fate, alike]) => `Hints for ${records(alike)} ${fate}`)
      .join('. '),
  'hints-replayed': (all) => `Hints delivered ${records(all)} to ${nodes(all)}`,
  'read-repair': (all) => `Read repair delivered ${records(all)} to ${nodes(all)}`,
  'merkle-repair': (all) => `Merkle repair delivered ${records(all)} to ${nodes(all)}`,
  'difference-found': (all) =>
    `The replicas of ${partitions(all)} on ${listed(all.flatMap(({ node, observer }) => [node, observer]))} differed`,
  'replicas-equal'(all) {
    if (all.some(({ reason }) => reason === NODE_LEFT))
      return `A node left the cluster before ${observers(all)} had compared the replicas on ${nodes(all)}`;
    return !all.some(isVerification)
      ? `${observers(all)} had no replica on ${nodes(all)} to compare`
      : `${observers(all)} verified that the replicas on ${nodes(all)} were equal to the others`;
  },
};

export function entrySentence(entry: HistoryEntry): string {
  // A finding ends with the count of the records that were left, which would contradict its incident's.
  if (entry.kind === 'corruption-found' && !entry.isOngoing)
    return `${entry.node} found corrupt records of ${partitions([entry])}.`;
  return `${CLAUSES[entry.kind]([entry])}.`;
}

export function incidentSentences(entries: Entries): string {
  const clauses = entries.some(isCorruption) ? corruptionClauses(entries) : healingClauses(entries);
  if (isVerified(entries)) clauses.push('The replicas were then verified equal');
  return clauses.flatMap((text) => (text ? `${text}.` : [])).join(' ');
}

/** Describes the entries of one kind. Returns an empty string if there are none. */
function clause(entries: Entries, kind: EntryKind): string {
  const alike = ofKind(entries, kind);
  return alike.length === 0 ? '' : CLAUSES[kind](alike);
}

function corruptionClauses(entries: Entries): string[] {
  const replaced = clause(entries, 'corruption-repaired');
  // After a restart the same records are found again, so only the last finding counts.
  const found = ofKind(entries, 'corruption-found').slice(-1);
  const hasReplaced = totalOf(ofKind(entries, 'corruption-repaired')) > 0;
  if (!hasReplaced) return [replaced, clause(found, 'corruption-found')];
  return [replaced, isOngoing(found) ? `It still has ${records(found, 'other corrupt record')}` : ''];
}

/** Whether a node stepped aside for a fault of its own. Otherwise, stepping aside is only a symptom of an outage. */
function isOwnFault(aside: HistoryEntry): boolean {
  return aside.reason === 'disk' || (aside.isOngoing && aside.reason === 'links');
}

/**
 * Counts the records that a node has missed. Once the replicas are equal, the hints beyond the deliveries were either
 * `needless`, as far as the node may have had their records, or are `undelivered` for an unknown reason.
 */
function missesIn(entries: Entries): { missed: number; needless: number; undelivered: number } {
  const stored = ofKind(entries, 'hints-stored');
  const delivered = totalOf(entries.filter(isDelivery));
  const missed = Math.max(totalOf(stored), totalOf(ofKind(entries, 'hints-dropped')), delivered);
  const surplus = isVerified(entries) ? missed - delivered : 0;
  return surplus <= totalOf(stored.filter(({ reason }) => reason === UNACKNOWLEDGED))
    ? { missed: missed - surplus, needless: surplus, undelivered: 0 }
    : { missed, needless: 0, undelivered: surplus };
}

function healingClauses(entries: Entries): string[] {
  const deliveries = entries.filter(isDelivery);
  const isRemoved = entries.some(({ reason }) => reason === 'removed');
  const [outage, recovery] = [clause(entries, 'node-down'), clause(entries, 'recovery')];
  const { missed, needless, undelivered } = missesIn(entries);
  const namesMissed = !recovery && missed > 0 && (outage !== '' || deliveries.length > 0);
  const subject = outage ? `${outage} and` : nodes(deliveries);
  const causes = [
    clause(entries, 'writes-refused'),
    outage ? '' : clause(entries, 'stepped-aside'),
    namesMissed
      ? `${subject} ${isOngoing(ofKind(entries, 'node-down')) ? 'has ' : ''}missed ${undelivered > 0 ? 'up to ' : ''}${counted(missed)}`
      : outage,
    outage ? clause(entries.filter(isOwnFault), 'stepped-aside') : '',
    recovery,
    namesMissed || recovery ? '' : clause(entries, 'hints-stored'),
  ];
  return [
    clause(entries, 'repair-paused'),
    clause(entries, 'records-erased'),
    ...causes,
    clause(entries, 'hints-dropped'),
    deliveries.length > 0 ? deliveryClause(deliveries, namesMissed) : clause(entries, 'difference-found'),
    namesMissed && undelivered > 0 ? `${counted(undelivered)} ${UNDELIVERED}` : '',
    namesMissed && needless > 0
      ? `${counted(needless, 'other record')} got a hint, but needed no repair`
      : '',
    isRemoved ? 'The node was removed from the cluster' : '',
  ];
}

function deliveryClause(deliveries: Entries, isUnitKnown: boolean): string {
  const used = MECHANISMS.filter(([kind]) => ofKind(deliveries, kind).length > 0);
  const parts = used.map(([kind, opening, name], i) => {
    const count = totalOf(ofKind(deliveries, kind));
    if (i === 0) return `${opening} delivered ${isUnitKnown ? number(count) : counted(count)}`;
    return `${i === used.length - 1 ? 'and ' : ''}${name} ${number(count)}`;
  });
  const tookMs = Math.max(...deliveries.map(endOf)) - Math.min(...deliveries.map(({ startMs }) => startMs));
  return `${parts.join(', ')}${parts.length > 1 ? ',' : ''} in ${duration(tookMs)}`;
}
