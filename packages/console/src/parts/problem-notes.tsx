/** The problems of the cluster, each with its remedy. */
import { useEffect, useState } from 'preact/hooks';
import { COMPARING, type Verdict } from '../healing/verification/verdict.ts';
import type { Problem } from '../problems.ts';

const AT_FIRST_MS = 10_000;

/** Without problems, it shows the `verdict` on the replicas. */
export function ProblemNotes({ problems, verdict }: { problems: readonly Problem[]; verdict: Verdict }) {
  const { tone, title, detail } = verdict;
  const isGood = tone === 'good' || (tone === 'neutral' && title !== COMPARING);
  const doubt = title === COMPARING ? `All nodes are up. ${title}` : `${title}. ${detail}`;
  return (
    <div role="status">
      {problems.every(({ isRepaired }) => isRepaired) && (
        <p class={isGood ? 'note good' : 'note'}>
          {isGood ? 'All nodes are up, and every partition has its replicas.' : doubt}
        </p>
      )}
      {problems.map((problem) => (
        <ProblemNote key={problem.what} {...problem} />
      ))}
    </div>
  );
}

function ProblemNote({ what, todo, atFirst = todo, isSevere, isLoss }: Problem) {
  const [isNew, setIsNew] = useState(true);
  useEffect(() => {
    const timer = window.setTimeout(() => setIsNew(false), AT_FIRST_MS);
    return () => window.clearTimeout(timer);
  }, []);
  return (
    <p class={isSevere ? 'note severe' : 'note'}>
      <strong>{what}</strong> {isNew ? atFirst : todo} {isLoss && <a href="#/healing">See the details.</a>}
    </p>
  );
}
