/**
 * The banner at the top of the Healing page: whether the replicas are equal, any data losses, and the Verify buttons.
 */
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { bytes } from '../../format-numbers-and-times.ts';
import type { Loss } from '../../losses.ts';
import { Action, Button, FailureNote } from '../../parts/basics.tsx';
import { usePermissions } from '../../permissions.ts';
import { LossNotice } from '../loss/loss-notice.tsx';
import { useDeepVerification } from './use-verification.ts';
import { contradicts, describeVerification, type Verdict, type Verification } from './verdict.ts';

const SIGNS = { good: '✓', warn: '!', bad: '!', neutral: '…' } as const;

interface BannerProps {
  readonly verdict: Verdict;
  readonly verify: () => Promise<Verification>;
  readonly losses: readonly Loss[];
  readonly refreshHealth: () => void;
  /** Extra buttons, shown after the Verify buttons. */
  readonly children: ComponentChildren;
}

export function Banner({
  verdict: { tone, title, detail },
  verify,
  losses,
  refreshHealth,
  children,
}: BannerProps) {
  const may = usePermissions();
  const [result, setResult] = useState<Verification>();
  useEffect(() => setResult((last) => (last && contradicts(last, tone) ? undefined : last)), [tone]);
  const deep = useDeepVerification((found) => {
    setResult(found);
    refreshHealth();
  });
  const toggleDeep = () => {
    setResult(undefined);
    deep.toggle();
  };
  return (
    <section class={`verdict ${tone}`}>
      <span class="sign" aria-hidden="true">
        {SIGNS[tone]}
      </span>
      <div>
        <h2 aria-live="polite">{title}</h2>
        <p>{detail}</p>
        <p role="status">{result && describeVerification(result)}</p>
        {deep.isRunning && <DeepProgress progress={deep.progress} />}
        <FailureNote failure={deep.failure} />
      </div>
      <span class="buttons">
        <Action label="Verify now" run={() => verify().then(setResult)} />
        {may.cluster('operate') && (
          <Button label={deep.isRunning ? 'Cancel verification' : 'Verify deeply'} onClick={toggleDeep} />
        )}
        {children}
      </span>
      {losses.map((loss) => (
        <LossNotice key={loss.id ?? loss.advice} loss={loss} changed={refreshHealth} />
      ))}
    </section>
  );
}

function DeepProgress({ progress }: { progress: Verification['deep'] }) {
  const percent = progress?.totalRecords ? Math.floor((100 * progress.records) / progress.totalRecords) : 0;
  return (
    <p>
      Checking the bytes on every replica: {percent}%, {bytes(progress?.bytes ?? 0)} read.
      <progress aria-label="Deep verification" max={100} value={percent} />
    </p>
  );
}
