/** Shows how to send the first log, for as long as there are no partitions. */
import { useEffect, useState } from 'preact/hooks';
import { api, token } from '../api.ts';
import { useQuery } from '../search/use-query.ts';
import { Card } from './basics.tsx';

const CHECK_MS = 2000;

export function FirstLog({ onArrival }: { onArrival?: () => void }) {
  const [isEmpty, setIsEmpty] = useState<boolean>();
  const { value } = useQuery(
    () => api.partitions.list.query({ limit: 1 }),
    [],
    isEmpty ? CHECK_MS : undefined,
  );
  useEffect(() => {
    if (value === undefined) return;
    const hasLogs = value.partitions.length > 0 || value.next !== undefined;
    if (isEmpty && hasLogs) onArrival?.();
    setIsEmpty(!hasLogs);
  }, [value]);
  if (!isEmpty) return null;
  const url = new URL('.', document.baseURI).href.slice(0, -1).replaceAll("'", '%27');
  const hasToken = token.get() !== '';
  const authorization = hasToken ? ' -H "Authorization: Bearer $MENDLOG_TOKEN"' : '';
  return (
    <Card title="Send your first log">
      <p>
        There are no logs here yet. This stores a line in a new partition named <code>app</code>.
        {hasToken && ' Set MENDLOG_TOKEN to a token that may write first.'}
      </p>
      <pre>{`curl '${url}/api/ingest/app'${authorization} --data-binary 'level=info msg="hello from curl"'`}</pre>
      <p>Or load a file. JSON, logfmt, access logs and syslog need no configuration.</p>
      <pre>{`npx mendlog append app --cluster '${url}' < app.log`}</pre>
    </Card>
  );
}
