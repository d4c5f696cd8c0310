/** One data loss in the Healing page's banner: what is lost, what to do, and the button that acknowledges it. */
import { useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { number } from '../../format-numbers-and-times.ts';
import { describeIds, type Loss, withLocalTimes } from '../../losses.ts';
import { Action, Button, Dialog, Table } from '../../parts/basics.tsx';
import { usePermissions } from '../../permissions.ts';

export function LossNotice({ loss, changed }: { loss: Loss; changed: () => void }) {
  const { id, advice } = loss;
  const summary = withLocalTimes(loss.summary);
  const mayOperate = usePermissions().cluster('operate');
  const [isAsking, setIsAsking] = useState(false);
  const close = () => setIsAsking(false);
  return (
    <article class="loss">
      <p>
        <strong>{summary}</strong>
      </p>
      <p>{advice}</p>
      <LossExtent loss={loss} />
      {mayOperate && <Button label="Acknowledge" kind="danger" onClick={() => setIsAsking(true)} />}
      {isAsking && (
        <Dialog title="Acknowledge this loss?" onClose={close}>
          <p>{summary}</p>
          <p>
            This restores nothing, and cannot be undone. Health, verification and the alert stop reporting the
            loss. It stays in the history.
          </p>
          <Action
            label="Acknowledge loss"
            kind="danger"
            run={() => api.healing.acknowledgeLoss.mutate({ id }).then(changed).then(close)}
          />
        </Dialog>
      )}
    </article>
  );
}

/** An expandable list of the partitions, ID ranges and files that a data loss affects. */
export function LossExtent({
  loss: { partitions, hasMorePartitions, isExact, setAside, missingFiles = [] },
}: {
  loss: Loss;
}) {
  if (partitions.length + setAside.length === 0) return null;
  return (
    <details>
      <summary>{partitions.length > 0 ? 'Partitions and ids' : 'Files set aside'}</summary>
      {partitions.length > 0 && (
        <Table head={['Partition', 'Records lost', 'Among the ids']}>
          {partitions.map((range) => (
            <tr key={range.partitionId}>
              <th scope="row" class="names">
                <a href={`#/partitions/${range.partitionId}`}>{range.partitionId}</a>
              </th>
              <td>
                {range.records === 0 ? 'unknown' : `${isExact ? '' : 'at least '}${number(range.records)}`}
              </td>
              <td>{describeIds(range)}</td>
            </tr>
          ))}
        </Table>
      )}
      {partitions.length > 0 && hasMorePartitions && <p>Other partitions may be affected too.</p>}
      {missingFiles.map(({ node, path }) => (
        <p key={`${node} ${path}`}>
          Missing or truncated on {node}: <code>{path}</code>
        </p>
      ))}
      {setAside.map(({ node, path }) => (
        <p key={`${node} ${path}`}>
          Set aside on {node}: <code>{path}</code>
        </p>
      ))}
    </details>
  );
}
