/** The problems of the cluster, each with its remedy. */
import { COMPARING, type Verdict } from '../healing/verification/verdict.ts';
import type { Problem } from '../problems.ts';

/** Without problems, it shows the `verdict` on the replicas. */
export function ProblemNotes({ problems, verdict }: { problems: readonly Problem[]; verdict: Verdict }) {
  const { tone, title, detail } = verdict;
  const isGood = tone === 'good' || (tone === 'neutral' && title !== COMPARING);
  const doubt = title === COMPARING ? title : `${title}. ${detail}`;
  return (
    <div role="status">
      {problems.every(({ isRepaired }) => isRepaired) && (
        <p class={isGood ? 'note good' : 'note'}>
          All nodes are up
          {isGood ? ', and every partition has its replicas.' : `. ${doubt}`}
        </p>
      )}
      {problems.map(({ what, todo, isSevere, isLoss }) => (
        <p key={what} class={isSevere ? 'note severe' : 'note'}>
          <strong>{what}</strong> {todo} {isLoss && <a href="#/healing">See the details.</a>}
        </p>
      ))}
    </div>
  );
}
