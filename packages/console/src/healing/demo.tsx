/** The demo's buttons, which cause the faults that each repair mechanism fixes. Renders nothing outside the demo. */
import type { DemoAction } from '@mendlog/node';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { api } from '../api.ts';
import { counted } from '../format-numbers-and-times.ts';
import { useLive } from '../live.ts';
import { Action, Button, Card } from '../parts/basics.tsx';
import { ProcessButton } from '../parts/process-button.tsx';

const OUTAGE = ['Keep writing', 'Kill node3', 'wait 5 s'];
const LOSS = ['Pause repair', ...OUTAGE, 'Drop hints', 'Start node3'];
const RECIPES = [
  { name: 'Hints', steps: [...OUTAGE, 'Start node3'] },
  { name: 'Merkle repair', steps: [...LOSS, 'look at the trees', 'Resume repair'] },
  { name: 'Read repair', steps: [...LOSS, 'Read missed records', 'Resume repair'] },
];

export function Demo({ pause }: { pause: ComponentChildren }) {
  const { value, refresh } = useLive(() => api.processes.demo.query(), 5000);
  return value?.isAvailable ? <Controls isWriting={value.isWriting} changed={refresh} pause={pause} /> : null;
}

function Controls({
  isWriting,
  changed,
  pause,
}: {
  isWriting: boolean;
  changed: () => void;
  pause: ComponentChildren;
}) {
  const { value, refresh } = useLive(() => api.processes.list.query(), 2000);
  const running = `${value?.processes.map(({ isRunning }) => isRunning)}`;
  // A message holds only while the same nodes run, and writing has neither started nor stopped.
  const contextOf = (writes: boolean) => `${running} ${writes}`;
  const context = contextOf(isWriting);
  const [message, setMessage] = useState<{ text: string; context: string }>();
  useEffect(() => setMessage((last) => (last?.context === context ? last : undefined)), [context]);
  const [recipe, setRecipe] = useState(RECIPES[0]);
  const act =
    (action: DemoAction, writes = isWriting) =>
    async () => {
      setMessage(undefined);
      setMessage({ text: (await api.processes.act.mutate(action)).message, context: contextOf(writes) });
      changed();
    };
  const dropHints = async () => {
    const { dropped } = await api.hints.drop.mutate({});
    const text =
      dropped > 0
        ? `Dropped ${counted(dropped, 'hint')}.`
        : 'No hints are waiting. Keep writing and kill a node first.';
    setMessage({ text, context });
  };
  return (
    <Card
      title="Demo: break the cluster, and watch it heal"
      aside={
        <span class="buttons recipes">
          <span class="hint">Steps for</span>
          {RECIPES.map((one) => (
            <Button
              key={one.name}
              label={one.name}
              aria-pressed={one === recipe}
              onClick={() => setRecipe(one)}
            />
          ))}
        </span>
      }
    >
      <p class="recipe hint">{recipe?.steps.join(' → ')}</p>
      <div class="buttons demo">
        <Action
          label={isWriting ? 'Stop writing' : 'Keep writing'}
          run={act({ action: isWriting ? 'stopWriting' : 'startWriting' }, !isWriting)}
          context={running}
        />
        {value?.processes.map(({ node, isRunning }) => (
          <ProcessButton key={node} node={node} isRunning={isRunning} changed={refresh} />
        ))}
        <Action label="Drop hints" kind="danger" run={dropHints} context={running} />
        <Action
          label="Corrupt a block"
          kind="danger"
          run={act({ action: 'corrupt', node: 'node2' })}
          context={running}
        />
        {pause}
        <Action label="Read missed records" run={act({ action: 'read' })} context={running} />
      </div>
      <p role="status">{message?.text}</p>
    </Card>
  );
}
