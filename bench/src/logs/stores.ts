/** The HTTP APIs of Mendlog and VictoriaLogs behind one interface. */
import { inKit } from '../comparison/kits.ts';
import type { LogQuery, Workload } from './workloads.ts';

export interface LogStore {
  ingestPath(workload: Workload): string;
  /** The numbers of an aggregate in any order, or the event times of rows in milliseconds. */
  ask(url: string, query: LogQuery): Promise<number[]>;
}

type Row = Record<string, string | number>;

function numberIn({ n, hits, count, eventTimeMs, _time }: Row): number {
  return Number(n ?? hits ?? count ?? eventTimeMs ?? Date.parse(String(_time)));
}

export async function answerOf(url: string, init?: RequestInit): Promise<string> {
  const response = await fetch(url, init);
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${text}`);
  return text;
}

export const mendlog: LogStore = {
  ingestPath: () => '/api/ingest/logs',
  async ask(url, { query }) {
    const parameters = new URLSearchParams({ partition: 'logs', q: query });
    return JSON.parse(await answerOf(`${url}/api/query?${parameters}`)).rows.map(numberIn);
  },
};

export const victoriaLogs: LogStore & { command(folder: string, address: string): [string, string[]] } = {
  command: (folder, address) => [
    inKit('victorialogs', 'bin/victoria-logs'),
    // By default it drops events that are old, in the future or very wide, and queries that have waited for 10 s.
    [
      `-httpListenAddr=${address}`,
      `-storageDataPath=${folder}`,
      '-retentionPeriod=100y',
      '-futureRetention=100y',
      '-insert.maxFieldsPerLine=10000',
      '-search.maxQueueDuration=10m',
      '-search.maxQueryDuration=10m',
    ],
  ],
  ingestPath: ({ fields }) => `/insert/jsonline?${fields}`,
  async ask(url, { logsQl: query }) {
    const lines = await answerOf(`${url}/select/logsql/query`, {
      method: 'POST',
      body: new URLSearchParams({ query }),
    });
    return lines.split('\n').flatMap((line) => (line === '' ? [] : numberIn(JSON.parse(line))));
  },
};

/** Throws unless the results agree. Both systems estimate quantiles. */
export function expectSame({ logsQl, isEstimate }: LogQuery, results: readonly number[][]): void {
  const [own = [], other = own] = results.map((result) => result.toSorted((a, b) => a - b));
  const isClose = (a: number, b = Number.NaN): boolean => Math.abs(a - b) <= (isEstimate ? 0.05 * a : 1e-6);
  if (own.length !== other.length || !own.every((number, i) => isClose(number, other[i])))
    throw new Error(`the results of ${logsQl} differ: ${own.slice(-9)} and ${other.slice(-9)}`);
}
