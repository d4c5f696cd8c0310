/** The routes that send rows as they arrive: `/select/logsql/tail`, and the console's. Both end only by rejecting. */

import { isAggregate, type QueryRow } from '@mendlog/query';
import type { TailEvent } from '../../../api/calls/records/tail-events.ts';
import type { Exchange } from '../../../api/http/log-body.ts';
import { patternsIn } from '../procedures.ts';
import { followPartitions } from './follow-partitions.ts';
import { invalid, type Parameters } from './parameters.ts';
import type { LogsqlRequest } from './request.ts';
import { jsonLine } from './rows.ts';

export async function sendTail(request: LogsqlRequest): Promise<never> {
  const { parameters, exchange, pipes } = request;
  const unfit = pipes.find((pipe) => isAggregate(pipe) || pipe.kind === 'context');
  if (unfit !== undefined) throw invalid(`a tail cannot have the pipe "${unfit.text.trim()}"`);
  const { text, names, partitions } = request.compose(pipes, 'live');
  return await followPartitions(exchange, {
    text,
    patterns: partitions ?? ['*'],
    from: startOf(parameters),
    linesOf: (arrived, event) =>
      [...noticesOf(event), ...arrived.flatMap(({ row }) => (row ? [row] : []))]
        .map((row) => jsonLine(names.entriesOf(row)))
        .join(''),
  });
}

/** Takes `partition` and `q` as `search.rows` does, and sends a line of JSON for each batch that arrives. */
export async function sendArrivals(exchange: Exchange, parameters: Parameters): Promise<never> {
  return await followPartitions(exchange, {
    text: parameters.required('q'),
    patterns: patternsIn(parameters.required('partition')),
    from: startOf(parameters),
    heartbeat: '[]\n',
    linesOf: (arrived, { partitionId: _partition }) => {
      const matches = arrived.flatMap(({ id, version, timeMs, eventTimeMs, row }) =>
        row ? { id, timeMs, eventTimeMs, row: { ...row, _partition, _version: version } } : [],
      );
      return `${JSON.stringify(matches)}\n`;
    },
  });
}

function startOf(parameters: Parameters): number {
  return Math.max(0, parameters.nowMs - parameters.durationMs('start_offset', '5s'));
}

/** The API has no other way to say that records were missed. */
function noticesOf({ gaps, lost = [] }: TailEvent): QueryRow[] {
  const _time = new Date().toISOString();
  const notice = (_partition: string, text: string): QueryRow => ({
    _time,
    _level: 'warn',
    _partition,
    _message: `mendlog: ${text}`,
  });
  return [
    ...gaps
      .filter(({ cause }) => cause !== 'purge')
      .map(({ partition, from, to }) =>
        notice(partition, `records ${from} to ${to} were removed before this tail reached them`),
      ),
    ...lost.map(({ partition, version }) => notice(partition, `record ${version} has no intact copy`)),
  ];
}
