/**
 * Decides the verdict, the headline of the Healing page. It says "equal" only with a time at which that was verified.
 */
import type { Responses } from '../../api.ts';
import { bytes, counted, few, number, time } from '../../format-numbers-and-times.ts';
import type { Loss } from '../../losses.ts';

export type ProofStatus = Responses['proof']['status'];
export type Verification = Responses['proof']['verify'];
type Finding = Verification['partitions'][number];

export interface Evidence {
  readonly status: ProofStatus;
  /** The latest comparison of the replicas, or `pending` if a change in the cluster's health has outdated it. */
  readonly verification: Verification | 'pending' | undefined;
  readonly down: readonly string[];
  readonly isPaused: boolean;
}

export const COMPARING = 'Comparing the replicas…';

export interface Verdict {
  readonly tone: 'good' | 'warn' | 'bad' | 'neutral';
  readonly title: string;
  readonly detail: string;
}

/**
 * Whether the nodes have found every partition equal since this verification ended. Always false if it reported a data
 * loss, which equal replicas do not disprove.
 */
export function isSuperseded({ startedAt, durationMs, losses }: Verification, status: ProofStatus): boolean {
  if (losses !== undefined) return false;
  return status.stale === 0 && Date.parse(status.oldestVerifiedAt ?? '') > Date.parse(startedAt) + durationMs;
}

/** The verdict that overrides all others while there are losses. */
export function lossVerdictOf(losses: readonly Loss[]): Verdict | undefined {
  if (losses.length === 0) return undefined;
  const isCertain = losses.some(({ partitions }) => partitions.some(({ records }) => records > 0));
  return { tone: 'bad', title: isCertain ? 'Data is lost' : 'Data may be lost', detail: '' };
}

export function verdictOf({ status, verification, down, isPaused }: Evidence): Verdict {
  const found = verification === 'pending' ? undefined : verification;
  // The status is as outdated as the verification, and may name a node that has returned.
  const away = [...new Set([...down, ...(verification === 'pending' ? [] : (status.unreachable ?? []))])];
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
    const isCompared = status.partitions.some(
      ({ replicas }) => replicas.filter((node) => !away.includes(node)).length > 1,
    );
    const others = found && isCompared ? 'No difference was found among the others.' : '';
    return verdict('warn', 'Not all replicas can be compared', unreachable, others, last);
  }
  if (found && !found.isEqual)
    return verdict('warn', 'Not all replicas can be compared', `${findingsOf(found)}.`, last);
  if (status.unreadable) return verdict('warn', 'Some records cannot be read', describeUnreadable(status));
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
  if (verification === 'pending' || equalAt === null) return verdict('neutral', COMPARING, last);
  const verified = `${counted((found ?? status).total, 'partition')} verified as of ${time(equalAt)}.`;
  return verdict('good', 'All replicas are equal', verified, scrubbed);
}

function describeUnreadable({ partitions, unreadable = 0 }: ProofStatus): string {
  const [first] = partitions.filter(({ hasUnreadable }) => hasUnreadable);
  const name = unreadable === 1 ? first?.partitionId : undefined;
  return `Corrupt records remain in ${name ?? counted(unreadable, 'partition')}, and their loss was acknowledged. Reads that reach them fail until you restore them, or give them up with "mendlog erase ${name ?? 'NAME'} --unreadable".`;
}

function findingsOf({ partitions, nodes, differing }: Verification): string {
  return describeFindings(partitions, { nodes, differing });
}

const PROBLEMS: Readonly<Record<Verification['nodes'][number]['problem'], string>> = {
  down: 'is down',
  unresponsive: 'does not respond',
  'disk stalled': 'has a hung disk',
  recovering: 'is recovering',
  corrupt: 'has corrupt records',
  'too busy': 'is too busy',
};

/** Says what each node lacks, such as `about 800 records`. `differing` also counts the partitions that are not listed. */
export function lacksOf(findings: readonly Finding[], differing = 0): [node: string, records: string][] {
  const lacking = new Map<string, number>();
  for (const { node, missing } of findings.flatMap(({ replicas }) => replicas))
    if (missing > 0) lacking.set(node, (lacking.get(node) ?? 0) + missing);
  const bound =
    findings.length < differing ? 'at least ' : findings.every(({ isExact }) => isExact) ? '' : 'about ';
  return [...lacking].map(([node, missing]) => [node, `${bound}${counted(missing, 'record')}`]);
}

/** Summarizes the findings of a verification, such as `node3 lacks 800 records and node2 is down`. */
export function describeFindings(
  findings: readonly Finding[],
  { nodes = [], differing }: Partial<Pick<Verification, 'nodes' | 'differing'>> = {},
): string {
  const replicas = findings.flatMap((finding) => finding.replicas);
  const phrases = [
    ...lacksOf(findings, differing).map(([node, records]) => `${node} lacks ${records}`),
    ...[...nodes, ...replicas].flatMap(({ node, problem }) =>
      problem ? `${node} ${PROBLEMS[problem]}` : [],
    ),
  ];
  return few([...new Set(phrases)]) || 'the digests differ';
}

/** Whether the result of a manual verification contradicts a verdict of this tone, and so should be hidden. */
export function contradicts({ isEqual, losses }: Verification, tone: Verdict['tone']): boolean {
  if (losses !== undefined) return tone !== 'bad';
  return isEqual ? tone === 'warn' || tone === 'bad' : tone === 'good';
}

/** Describes the result of a manual verification. It omits the number of lost records, which the banner states. */
export function describeVerification(found: Verification): string {
  const { deep, losses, isEqual } = found;
  const outcome = isEqual ? 'no differences' : losses ? 'a loss is unacknowledged' : findingsOf(found);
  if (deep !== undefined) {
    const corrupt = losses ? '' : ` ${describeCorruption(deep.corruptRecords + deep.unreadableRecords)}`;
    return `Read ${bytes(deep.bytes)} and compared ${counted(found.total, 'partition')} on ${time(found.startedAt)}: ${outcome}.${corrupt}`;
  }
  return `Compared ${counted(found.total, 'partition')} in ${number(Math.ceil(found.durationMs))} ms on ${time(found.startedAt)}: ${outcome}.`;
}

/**
 * Says whether a deep verification found corrupt records. It omits the count, which is a sum over the replicas and
 * would contradict the history.
 */
function describeCorruption(copies: number): string {
  if (copies === 0) return 'No corrupt record was found.';
  return 'Corrupt records were found: the history shows what was replaced or lost.';
}
