/** What the page says about two Merkle trees, and which two it shows. */
import type { Responses } from '../../api.ts';
import { bytes, counted, listed, number } from '../../format-numbers-and-times.ts';
import type { Verification } from '../verification/verdict.ts';

export type TreePair = Responses['proof']['trees'];
export type Branch = TreePair['levels'][number][number];

export interface Subject {
  readonly partitionId: string;
  readonly pair?: readonly [string, string];
}

/** The first partition that differs, with its most and its least complete replica, which may be recovering. */
export function worstOf(findings: Verification['partitions']): Subject | undefined {
  for (const { partitionId, replicas } of findings) {
    const [best, ...rest] = replicas
      .filter(({ problem }) => !problem || problem === 'recovering')
      .sort((a, b) => a.missing - b.missing);
    const worst = rest.at(-1);
    if (best && worst && worst.missing > 0) return { partitionId, pair: [best.node, worst.node] };
  }
  return undefined;
}

export const BRANCH_WORDS = {
  good: 'equal',
  bad: 'differs',
  moving: 'being written',
  neutral: 'empty',
} as const;

export function toneOf({ differs, digest1, digest2, records1 }: Branch): keyof typeof BRANCH_WORDS {
  if (differs) return 'bad';
  if (digest1 !== digest2) return 'moving';
  return records1 === 0 ? 'neutral' : 'good';
}

export const describeRange = ({ from, to }: Branch) => `${number(from)}–${number(to)}`;

export function describeDifference(trees: TreePair): string {
  const { node1, node2, isEqual, isExact } = trees;
  if (isEqual) return `${node1} and ${node2} hold the same records`;
  const lacks = (node: string, missing: number) =>
    missing > 0 ? [`${node} lacks ${isExact ? '' : 'about '}${counted(missing, 'record')}`] : [];
  return (
    listed([...lacks(node1, trees.missingOnNode1), ...lacks(node2, trees.missingOnNode2)]) ||
    `${node1} and ${node2} differ`
  );
}

export function describeCost({
  bytesExchanged,
  partitionBytes,
}: Pick<TreePair, 'bytesExchanged' | 'partitionBytes'>): string {
  const percent = ((100 * bytesExchanged) / partitionBytes).toLocaleString('en', {
    maximumSignificantDigits: 2,
  });
  const share = bytesExchanged < partitionBytes ? `${percent}% of` : 'against';
  return `The comparison took ${bytes(bytesExchanged)}, ${share} the partition's ${bytes(partitionBytes)}.`;
}
