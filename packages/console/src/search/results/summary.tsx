/** How long a result took, how many replicas confirmed it, and its warnings. */

import { counted, number } from '../../format-numbers-and-times.ts';
import { visible } from '../../records/highlight.ts';
import type { Result } from '../use-query.ts';

export function Summary({ result, note = '' }: { result: Result | undefined; note?: string }) {
  const { tookMs = 0, replicas, warnings } = result ?? {};
  const confirmed = replicas
    ? `, confirmed by ${replicas.confirmed} of ${counted(replicas.total, 'replica')}`
    : '';
  return (
    <div role="status">
      <p class="hint">{result ? `Took ${number(Math.ceil(tookMs))} ms${confirmed}. ${note}` : 'Loading…'}</p>
      {warnings?.map((warning) => (
        <p class="note">{visible(warning)}</p>
      ))}
    </div>
  );
}
