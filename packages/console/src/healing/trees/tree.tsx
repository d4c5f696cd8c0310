/** One replica's Merkle tree: a button for each branch, over a drawing of the edges. */
import { counted, number, short } from '../../format-numbers-and-times.ts';
import { BRANCH_WORDS, type Branch, describeRange, type TreePair, toneOf } from './comparison.ts';

interface TreeProps {
  readonly trees: TreePair;
  readonly side: 1 | 2;
  readonly open: (branch: Branch) => void;
}

export function Tree({ trees, side, open }: TreeProps) {
  const { levels } = trees;
  const root = levels[0]?.[0];
  const centre = (depth: number, i: number) => `${(100 * (i + 0.5)) / 2 ** depth} ${depth + 0.5}`;
  return (
    <figure class="tree">
      <figcaption>
        <strong>{trees[`node${side}`]}</strong>{' '}
        <span>{counted(root?.[`records${side}`] ?? 0, 'record')}</span>
      </figcaption>
      <div class="branches">
        <svg viewBox={`0 0 100 ${levels.length}`} preserveAspectRatio="none" aria-hidden="true">
          {levels
            .slice(1)
            .map((level, above) =>
              level.map((branch, i) => (
                <path class={toneOf(branch)} d={`M${centre(above, i >> 1)}L${centre(above + 1, i)}`} />
              )),
            )}
        </svg>
        {levels.map((level, depth) => (
          <div>
            {level.map((branch) => {
              const digest = branch[`digest${side}`];
              const records = branch[`records${side}`];
              const tone = toneOf(branch);
              const label = `Ids ${describeRange(branch)}: ${BRANCH_WORDS[tone]}`;
              return (
                <button
                  type="button"
                  class={records === 0 ? `${tone} hollow` : tone}
                  title={`${label}, ${counted(records, 'record')}, digest ${digest}`}
                  disabled={depth === 0 || tone === 'neutral'}
                  // Both trees open together, so the keyboard visits only one.
                  tabIndex={side === 1 ? 0 : -1}
                  onClick={() => open(branch)}
                >
                  <span class="unseen">{label}</span>
                  <code>{records === 0 ? '–' : digest.slice(0, depth < 2 ? 8 : 4)}</code>
                  {depth < 2 || records < 10_000 ? number(records) : short(records)}
                </button>
              );
            })}
          </div>
        ))}
      </div>
      {root && (
        <div class="axis hint">
          <span>id {number(root.from)}</span>
          <span>{number(root.to)}</span>
        </div>
      )}
    </figure>
  );
}
