/** The demo's search, which must give the same answer before and after a node is killed. */
import type { Client } from '@mendlog/client';
import type { InputFile } from './input.ts';

export interface SearchAnswer {
  readonly total: number;
  /** Partition and version of the newest matches. */
  readonly newest: readonly string[];
}

const COMPARED_MAX = 1000;
const SAMPLED_LINES_MAX = 1000;

/**
 * Chooses a query that matches the start of the input: `error` if those lines contain it, otherwise their first word of
 * 4 to 20 letters between spaces or quotes, otherwise `*`.
 */
export function sampleQuery(files: readonly InputFile[], share: number): string {
  const lines = files.flatMap(({ lines }) =>
    lines.slice(0, Math.min(Math.round(lines.length * share), SAMPLED_LINES_MAX)),
  );
  const texts = lines.map((line) => Buffer.from(line.subarray(0, 1000)).toString());
  if (texts.some((text) => /\berror\b/i.test(text))) return 'error';
  return /(?<=[ "])[a-z]{4,20}(?=[ "])/i.exec(texts.join('\n'))?.[0] ?? '*';
}

export async function searchAnswer(
  client: Client,
  query: string,
  signal: AbortSignal,
): Promise<SearchAnswer> {
  const { rows } = await client.query('*', `${query} | stats count() as total`, { signal });
  const newest: string[] = [];
  for await (const { partition, version } of client.search('*', query, { limit: COMPARED_MAX, signal }))
    newest.push(`${partition} ${version}`);
  return { total: Number(rows[0]?.total ?? 0), newest };
}
