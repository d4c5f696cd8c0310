/**
 * Runs some queries once a node holds logs, so that V8 has compiled their code before a user asks. They read only this
 * node's partitions, count in no metric, and end as soon as a real search starts. They wait while many writes arrive.
 */

import { isInternalPartition } from '@mendlog/core/extensions';
import { type QueryRow, quotedName } from '@mendlog/query';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { RequestCaller } from '../../protocol/request-caller.ts';
import { type SearchSources, searchOnNode } from './handlers.ts';

/** The compressed size of logs below which no warm-up runs, because even unoptimized code searches them quickly. */
const LOG_BYTES_MIN = 1024 * 1024;
const CHECK_MS = 1000;
/** A node is busy if calls write this much between two checks, or during the warm-up. */
const BUSY_BYTES = 128 * 1024;
const ATTEMPTS_MAX = 3;
const TOTAL_MS_MAX = 3000;
const QUERY_MS_MAX = 500;
const PARTITIONS_MAX = 8;
/** V8 optimizes a function that runs once for each query only after about 50 of them. */
const ROUNDS = 10;
/** A search for a common word reads most columns, so only the first rounds have one. */
const WORD_ROUNDS = 2;
const COUNT = 'stats count()';

export function scheduleWarmUp(
  parts: SearchSources,
  bytesNow: () => Record<'compressed' | 'written', number>,
): Task {
  let [bytes, attempts] = [bytesNow(), 0];
  const isBusy = (): boolean => bytesNow().written - bytes.written >= BUSY_BYTES;
  const task = tasksOf(parts.runtime).every('search-warm-up', CHECK_MS, async () => {
    const isLoading = isBusy() || bytesNow().compressed > bytes.compressed;
    bytes = bytesNow();
    if (isLoading || bytes.compressed < LOG_BYTES_MIN || !parts.recovery.isInSync) return;
    // Ignore errors: a failed warm-up only makes the first real query slower.
    await warmUp(parts, () => task.isClosed || parts.searches.hasSearched || isBusy()).catch(() => {});
    if (!isBusy() || ++attempts === ATTEMPTS_MAX) task.stop();
  });
  return task.unref();
}

async function warmUp(parts: SearchSources, isUnwanted: () => boolean): Promise<void> {
  const { runtime: clock } = parts;
  const search = searchOnNode({ ...parts, searches: parts.searches.forWarmUp() });
  const [partition, endMs] = [largestPartitions(parts), clock.now() + TOTAL_MS_MAX];
  const abandonment = {
    signal: undefined,
    get aborted() {
      return isUnwanted();
    },
  };
  const run = async (q: string): Promise<readonly QueryRow[]> => {
    const caller = new RequestCaller(abandonment, Math.min(endMs, clock.now() + QUERY_MS_MAX), { clock });
    if (caller.isCancelled) return [];
    const [outcome] = await Promise.allSettled([search.rows({ partition, q, consistency: 'ONE' }, caller)]);
    return outcome.status === 'fulfilled' ? outcome.value.rows : [];
  };
  await run('"absentword"');
  const rows = await run('* | limit 3');
  for (let round = 0; round < ROUNDS; round++) for (const query of queriesLike(rows, round)) await run(query);
}

function largestPartitions({ store }: SearchSources): string[] {
  return store
    .largestPartitions()
    .filter((name) => !isInternalPartition(name))
    .slice(0, PARTITIONS_MAX);
}

/** One query of each common kind, on the fields of these rows. Their text varies with `round`, to bypass the parser's cache. */
function queriesLike(rows: readonly QueryRow[], round: number): string[] {
  const fields = rows.flatMap(Object.entries).filter(([name]) => !name.startsWith('_'));
  const number = quotedName(fields.findLast(([, value]) => typeof value === 'number')?.[0] ?? '_level');
  const [name, text] = fields.findLast(([, value]) => /^[\w-]{8,64}$/.test(value)) ?? ['_level', 'info'];
  return [
    `* | stats by (_time:${1 + round}h, _level) count()`,
    `${quotedName(name)}:"${text}" | limit ${50 + round}`,
    `${number}:>${100 + round} | ${COUNT}`,
    `${quotedName(name)}:/${round}.$/ | ${COUNT}`,
    `${number}:>${round} | stats by (_level) avg(${number})`,
    `absentword${round} | ${COUNT}`,
    round < WORD_ROUNDS ? `error | ${COUNT}` : `_level:error | ${COUNT}`,
    `* | top ${5 + round} by (${number})`,
  ];
}
