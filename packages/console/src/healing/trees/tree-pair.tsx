/** Two Merkle trees side by side, which can be followed down to the records. */
import { useRef, useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { counted } from '../../format-numbers-and-times.ts';
import { useLive } from '../../live.ts';
import { Button } from '../../parts/basics.tsx';
import {
  BRANCH_WORDS,
  type Branch,
  describeCost,
  describeDifference,
  describeRange,
  type TreePair,
} from './comparison.ts';
import { Tree } from './tree.tsx';

export function TreePairView(subject: Pick<TreePair, 'partitionId' | 'node1' | 'node2'>) {
  const [path, setPath] = useState<readonly Branch[]>([]);
  const crumbs = useRef<HTMLElement>(null);
  const { from, to } = path.at(-1) ?? {};
  const { value, failure, refresh } = useLive(
    async () => ({ trees: await api.proof.trees.query({ ...subject, from, to }), path }),
    2000,
  );
  const go = (next: readonly Branch[]) => {
    setPath(next);
    refresh();
    // The button that was pressed may not exist in the next view.
    crumbs.current?.focus({ preventScroll: true });
  };
  if (failure) return <p class="note">The trees cannot be compared: {failure.message}</p>;
  if (value === undefined) return <p class="hint">Comparing…</p>;
  // The previous view stays until the next has arrived.
  const { trees, path: shown } = value;
  const open = (branch: Branch) => go([...shown, branch]);
  return (
    <>
      <p class={trees.isEqual ? 'note good' : 'note severe'}>
        <strong role="status">
          {describeDifference(trees)}
          {shown.length > 0 && ' in this branch'}.
        </strong>{' '}
        {describeCost(trees)}
      </p>
      <nav ref={crumbs} class="crumbs" aria-label="Branches" tabIndex={-1}>
        {shown.length > 0 &&
          ['Whole partition', ...shown.map(describeRange)].map((name, i) => (
            <Button
              key={name}
              label={name}
              disabled={i === shown.length}
              onClick={() => go(shown.slice(0, i))}
            />
          ))}
      </nav>
      <div class="trees" aria-busy={shown !== path}>
        <Tree trees={trees} side={1} open={open} />
        <Tree trees={trees} side={2} open={open} />
      </div>
      <p class="buttons hint">
        {Object.entries(BRANCH_WORDS).map(([tone, word]) => (
          <span key={tone} class={`badge ${tone}`}>
            {tone === 'bad' && '≠ '}
            {word}
          </span>
        ))}
        Each box has the digest and the number of the records below it. Click one to follow it down.
      </p>
      {trees.records.length > 0 && (shown.length > 0 || trees.levels.length === 1) && (
        <Records trees={trees} />
      )}
    </>
  );
}

function Records({ trees: { records, missingOnNode1, missingOnNode2, levels } }: { trees: TreePair }) {
  // A record with different contents counts as missing on both nodes.
  const listed = records.length + records.filter(({ missingOn }) => missingOn === undefined).length;
  const isCut = listed < missingOnNode1 + missingOnNode2;
  return (
    <>
      <h3>
        {isCut && 'The first '}
        {counted(records.length, 'differing record')}, by id
      </h3>
      {isCut && levels.length > 1 && (
        <p class="hint">Follow a branch down to a leaf to see all of its records.</p>
      )}
      {[...new Set(records.map(({ missingOn }) => missingOn))].map((node) => (
        <p key={node} class="versions buttons">
          {node === undefined ? 'With different contents:' : `Missing on ${node}:`}
          {records.map(
            ({ version, missingOn }) =>
              missingOn === node && (
                <code key={version} title={`Version ${version}`}>
                  {version.split('-')[0]}
                </code>
              ),
          )}
        </p>
      ))}
    </>
  );
}
