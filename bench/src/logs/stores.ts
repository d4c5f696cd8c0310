/** One node of Mendlog or of VictoriaLogs, used over HTTP. */
import { join } from 'node:path';
import { NODE_PROCESS } from '../cluster/cluster-nodes.js';
import { inKit } from '../peers/kits.js';

export interface LogStore {
  /** The command and its arguments. */
  command(folder: string, address: string): [string, string[]];
  readonly readyPath: string;
  readonly ingestPath: string;
  /** Reads all matches of a field's phrase, and returns their number. */
  find(url: string, query: string): Promise<number>;
}

const PAGE_RECORDS = 1000;

export async function answerOf(url: string, init?: RequestInit): Promise<string> {
  const response = await fetch(url, init);
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${text}`);
  return text;
}

export function mendlog(checkout: string): LogStore {
  return {
    command: (dataDir, listen) => [
      process.execPath,
      [join(checkout, NODE_PROCESS), JSON.stringify({ id: 'node1', dataDir, listen })],
    ],
    readyPath: '/readyz',
    ingestPath: '/api/ingest/logs',
    async find(url, q) {
      let found = 0;
      for (let more = {}; ; ) {
        const search = new URLSearchParams({ partition: 'logs', q, limit: String(PAGE_RECORDS), ...more });
        const { records, next } = JSON.parse(await answerOf(`${url}/api/search?${search}`));
        found += records.length;
        if (next === undefined) return found;
        more = { cursor: next };
      }
    },
  };
}

export const victoriaLogs: LogStore = {
  command: (folder, address) => [
    inKit('victorialogs', 'bin/victoria-logs'),
    // By default it drops events that are old, or in the future.
    [
      `-httpListenAddr=${address}`,
      `-storageDataPath=${folder}`,
      '-retentionPeriod=100y',
      '-futureRetention=100y',
    ],
  ],
  readyPath: '/health',
  ingestPath: '/insert/jsonline?_msg_field=msg&_time_field=time&_stream_fields=hostname',
  async find(url, query) {
    const lines = await answerOf(`${url}/select/logsql/query`, {
      method: 'POST',
      body: new URLSearchParams({ query }),
    });
    return lines.split('\n').filter((line) => JSON.parse(line || 'null') !== null).length;
  },
};
