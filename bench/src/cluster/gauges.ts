/** Reads the gauges that show a node's backlog of background work. */

/** Gauges that a node does not export are omitted. */
const BEHIND = ['mendlog_index_lag_bytes', 'mendlog_write_queue_bytes', 'hints_pending'] as const;

const PEER_UP = 'mendlog_peer_up';

export type Gauges = Readonly<Record<string, number>>;

export async function gaugesBehind(url: string, signal: AbortSignal): Promise<Gauges> {
  const text = await metricsText(url, signal);
  return Object.fromEntries(
    BEHIND.flatMap((name) => {
      const samples = samplesOf(text, name);
      return samples.length === 0 ? [] : [[name, samples.reduce((sum, sample) => sum + sample, 0)]];
    }),
  );
}

/** Read repairs and speculative reads since the nodes started. */
export async function readCounts(
  urls: readonly string[],
  signal: AbortSignal,
): Promise<{ repairs: number; speculative: number }> {
  const texts = await Promise.all(urls.map((url) => metricsText(url, signal)));
  const total = (name: string) =>
    texts.flatMap((text) => samplesOf(text, name)).reduce((sum, sample) => sum + sample, 0);
  return {
    repairs: total('read_repairs_triggered_total'),
    speculative: total('mendlog_speculative_reads_total'),
  };
}

export async function seesItsPeers(url: string, signal: AbortSignal): Promise<boolean> {
  return samplesOf(await metricsText(url, signal), PEER_UP).every((sample) => sample === 1);
}

/** The samples of one family in Prometheus' text format. */
export function samplesOf(text: string, name: string): number[] {
  return text
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
    .map((line) => Number(line.slice(line.lastIndexOf(' '))));
}

export async function samplesIn(
  url: string,
  { name, signal }: { readonly name: string; readonly signal: AbortSignal },
): Promise<number[]> {
  return samplesOf(await metricsText(url, signal), name);
}

async function metricsText(url: string, signal: AbortSignal): Promise<string> {
  const response = await fetch(`${url}/metrics`, { signal });
  return await response.text();
}
