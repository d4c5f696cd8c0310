/** The verdict at the top of the page, with the Verify button. */
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Action } from '../../parts/basics.tsx';
import { describeVerification, type Verdict, type Verification } from './verdict.ts';

const SIGNS = { good: '✓', warn: '!', bad: '!', neutral: '…' } as const;

interface BannerProps {
  readonly verdict: Verdict;
  readonly verify: () => Promise<Verification>;
  /** More buttons. */
  readonly children: ComponentChildren;
}

export function Banner({ verdict: { tone, title, detail }, verify, children }: BannerProps) {
  const [result, setResult] = useState<Verification>();
  // An old result must not contradict the verdict above it.
  useEffect(() => setResult((last) => (last?.isEqual === (tone === 'good') ? last : undefined)), [tone]);
  return (
    <section class={`verdict ${tone}`}>
      <span class="sign" aria-hidden="true">
        {SIGNS[tone]}
      </span>
      <div>
        <h2 aria-live="polite">{title}</h2>
        <p>{detail}</p>
        <p role="status">{result && describeVerification(result)}</p>
      </div>
      <span class="buttons">
        <Action label="Verify now" run={() => verify().then(setResult)} />
        {children}
      </span>
    </section>
  );
}
