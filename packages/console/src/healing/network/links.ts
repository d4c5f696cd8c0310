/** What the diagram says about each node and each direction of a link. */
import type { Health, Responses } from '../../api.ts';
import { bytes, counted } from '../../format-numbers-and-times.ts';
import type { Loss } from '../../losses.ts';

type Counters = Responses['healing']['links']['links'][number];
export type NodeHealth = Health['nodes'][number];

export interface Sample {
  readonly atMs: number;
  readonly links: readonly Counters[];
}

/** The states of a link, the most urgent first. `offline` means that one end is down, which is no fault of the link. */
const KINDS = ['broken', 'slow', 'merkle', 'hints', 'waiting', 'offline', 'idle'] as const;

/**
 * The lowest rate that is shown as repair traffic. Anything less is an exchange of digests, which equal replicas also
 * do.
 */
const REPAIR_BYTES_PER_SECOND_MIN = 1024;

export interface Link {
  readonly from: string;
  readonly to: string;
  readonly kind: (typeof KINDS)[number];
  readonly latencyMs: number | null;
  /** Short texts on the link's problems and repair traffic, the most urgent first. Empty if it has neither. */
  readonly notes: readonly string[];
}

/** Returns the links, the most urgent first. Traffic is the growth of the counters since `before`. */
export function linksOf(now: Sample, before: Sample | undefined, nodes: readonly NodeHealth[]): Link[] {
  const up = new Set(nodes.filter(({ status }) => status === 'UP').map(({ id }) => id));
  // A node that did not respond has no counters. Skip its links, or their whole totals would count as new traffic.
  const known = before?.links.filter(({ state }) => state !== 'unknown') ?? [];
  const earlier = new Map(known.map((link) => [`${link.from} ${link.to}`, link]));
  const seconds = Math.max(now.atMs - (before?.atMs ?? 0), 1) / 1000;
  const links = now.links.map((link): Link => {
    const { from, to, state, pendingHints } = link;
    const last = earlier.get(`${from} ${to}`) ?? link;
    const hintRate = (link.hintBytes - last.hintBytes) / seconds;
    const repairRate = (link.repairBytes - last.repairBytes) / seconds;
    const isOnline = up.has(from) && up.has(to) && state !== 'unknown';
    const isBroken = isOnline && (state === 'down' || state === 'silent');
    const notes: Partial<Record<Link['kind'], string | false>> = {
      broken: isBroken && 'broken',
      slow: isOnline && state === 'slow' && 'slow',
      merkle: repairRate >= REPAIR_BYTES_PER_SECOND_MIN && `repair ${bytes(repairRate)}/s`,
      hints: hintRate > 0 && `hints ${bytes(hintRate)}/s`,
      waiting: pendingHints > 0 && `${counted(pendingHints, 'hint')} waiting`,
    };
    return {
      from,
      to,
      kind: KINDS.find((kind) => notes[kind]) ?? (isOnline ? 'idle' : 'offline'),
      latencyMs: isOnline && !isBroken ? link.latencyMs : null,
      notes: KINDS.flatMap((kind) => notes[kind] || []),
    };
  });
  return links.sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
}

const CORRUPTIONS: ReadonlySet<Loss['cause']> = new Set(['corrupt records', 'damaged store']);

export function conditionOf(
  node: NodeHealth,
  losses: readonly Loss[] = [],
): { tone: 'good' | 'warn' | 'bad'; text: string } {
  if (node.status === 'DOWN') return { tone: 'bad', text: node.refusal ? 'refused' : 'down' };
  if (node.flushes === 'stalled') return { tone: 'bad', text: 'disk hung' };
  if (node.threadPool === 'stalled') return { tone: 'bad', text: 'thread pool full' };
  if (node.disk) return { tone: 'bad', text: node.disk === 'failing' ? 'disk failing' : 'disk full' };
  if (
    node.isIndexCorrupt ||
    losses.some(({ cause, nodes }) => CORRUPTIONS.has(cause) && nodes.includes(node.id))
  )
    return { tone: 'bad', text: 'corrupt data' };
  if (node.corruptRecords) return { tone: 'warn', text: 'corrupt data' };
  if (node.isSilent) return { tone: 'warn', text: 'no response' };
  if (node.flushes === 'slow') return { tone: 'warn', text: 'disk slow' };
  if (node.withoutVote) return { tone: 'warn', text: 'recovering' };
  if (node.isRepairPaused) return { tone: 'warn', text: 'repair paused' };
  if (node.steppedAside) return { tone: 'warn', text: 'stepped aside' };
  return { tone: 'good', text: 'up' };
}
