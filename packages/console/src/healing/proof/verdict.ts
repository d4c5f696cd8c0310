/** Decides the first sentence of the page. It says "equal" only with a time at which that was verified. */
import type { Responses } from '../../api.ts';
import { counted, few, number, time } from '../../format-numbers-and-times.ts';

export type ProofStatus = Responses['proof']['status'];
export type Verification = Responses['proof']['verify'];
type Finding = Verification['partitions'][number];

export interface Evidence {
  readonly status: ProofStatus;
  /** `pending` if the last one is outdated, because a node has gone down or returned. */
  readonly verification: Verification | 'pending' | undefined;
  readonly down: readonly string[];
  readonly isPaused: boolean;
}

export interface Verdict {
  readonly tone: 'good' | 'warn' | 'bad' | 'neutral';
  readonly title: string;
  readonly detail: string;
}

/** Whether the nodes have since found every partition equal. */
export function isSuperseded({ startedAt, durationMs }: Verification, status: ProofStatus): boolean {
  return status.stale === 0 && Date.parse(status.oldestVerifiedAt ?? '') > Date.parse(startedAt) + durationMs;
}

export function verdictOf({ status, verification, down, isPaused }: Evidence): Verdict {
  const found = verification === 'pending' ? undefined : verification;
  const away = [...new Set([...down, ...(status.unreachable ?? [])])];
  const unreachable = away.length > 0 ? `${few(away)} ${away.length === 1 ? 'is' : 'are'} unreachable.` : '';
  const last = status.oldestVerifiedAt ? `All were last equal on ${time(status.oldestVerifiedAt)}.` : '';
  const verdict = (tone: Verdict['tone'], title: string, ...details: string[]) => ({
    tone,
    title,
    detail: details.filter(Boolean).join(' '),
  });
  if (found && found.differing > 0)
    return verdict(
      isPaused ? 'bad' : 'warn',
      `The replicas of ${counted(found.differing, 'partition')} differ`,
      `As of ${time(found.startedAt)}, ${findingsOf(found)}.`,
      isPaused ? 'Merkle repair waits until you resume it.' : last,
    );
  if (away.length > 0) {
    const others = found ? 'No difference was found among the others.' : '';
    return verdict('warn', 'Not all replicas can be compared', unreachable, others, last);
  }
  if (found && !found.isEqual)
    return verdict('warn', 'Not all replicas can be compared', `${findingsOf(found)}.`, last);
  if (status.total === 0)
    return verdict('neutral', 'Nothing to compare yet', 'The first write creates a partition.');
  const scrubbed = status.oldestScrubbedAt
    ? `All were checked for corruption since ${time(status.oldestScrubbedAt)}.`
    : `${counted(status.neverScrubbed, 'partition')} not checked for corruption yet.`;
  if (status.partitions.every(({ replicas }) => replicas.length === 1))
    return verdict(
      'neutral',
      'Each partition has one replica',
      'There is no second copy to compare or repair from.',
      scrubbed,
    );
  const equalAt = found?.startedAt ?? (status.stale === 0 ? status.oldestVerifiedAt : null);
  if (verification === 'pending' || equalAt === null)
    return verdict('neutral', 'Comparing the replicas…', last);
  const verified = `${counted((found ?? status).total, 'partition')} verified as of ${time(equalAt)}.`;
  return verdict('good', 'All replicas are equal', verified, scrubbed);
}

function findingsOf({ partitions, nodes, differing }: Verification): string {
  return describeFindings(partitions, { nodes, isComplete: partitions.length >= differing });
}

const PROBLEMS: Readonly<Record<Verification['nodes'][number]['problem'], string>> = {
  down: 'is down',
  unresponsive: 'does not respond',
  'disk stalled': 'has a hung disk',
  recovering: 'is recovering',
  corrupt: 'has corrupt records',
  'too busy': 'is too busy',
};

/** `node3 lacks 800 records and node2 is down`. */
export function describeFindings(
  findings: readonly Finding[],
  { nodes = [], isComplete = true }: { nodes?: Verification['nodes']; isComplete?: boolean } = {},
): string {
  const replicas = findings.flatMap((finding) => finding.replicas);
  const lacking = new Map<string, number>();
  for (const { node, missing } of replicas)
    if (missing > 0) lacking.set(node, (lacking.get(node) ?? 0) + missing);
  const bound = !isComplete ? 'at least ' : findings.every(({ isExact }) => isExact) ? '' : 'about ';
  const phrases = [
    ...[...lacking].map(([node, missing]) => `${node} lacks ${bound}${counted(missing, 'record')}`),
    ...[...nodes, ...replicas].flatMap(({ node, problem }) =>
      problem ? `${node} ${PROBLEMS[problem]}` : [],
    ),
  ];
  return few([...new Set(phrases)]) || 'the digests differ';
}

/** The outcome of the Verify button. */
export function describeVerification(found: Verification): string {
  const outcome = found.isEqual ? 'no differences' : findingsOf(found);
  return `Compared ${counted(found.total, 'partition')} in ${number(Math.ceil(found.durationMs))} ms on ${time(found.startedAt)}: ${outcome}.`;
}
