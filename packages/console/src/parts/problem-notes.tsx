/** The problems of the cluster, each with its remedy. */
import type { Problem } from '../problems.ts';

export function ProblemNotes({ problems }: { problems: readonly Problem[] }) {
  return (
    <div role="status">
      {problems.every(({ isRepaired }) => isRepaired) && (
        <p class="note good">All nodes are up, and every partition has its replicas.</p>
      )}
      {problems.map(({ what, todo, isSevere, isLoss }) => (
        <p key={what} class={isSevere ? 'note severe' : 'note'}>
          <strong>{what}</strong> {todo} {isLoss && <a href="#/healing">See the details.</a>}
        </p>
      ))}
    </div>
  );
}
