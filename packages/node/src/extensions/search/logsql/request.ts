/** One LogsQL request, and the calls of `search.rows` that answer it. They run as its caller's own calls would. */

import type { TimeWindow } from '@mendlog/core';
import {
  ALL_RECORDS,
  ALL_TIME,
  fieldUse,
  hasField,
  isAggregate,
  normalizeLogsql,
  type Pipe,
  parsePipeline,
  splitPipeline,
  type Translation,
  translateLogsql,
} from '@mendlog/query';
import { type CallContext, handleAdmitted } from '../../../api/calls/call-pipeline.ts';
import type { Exchange } from '../../../api/http/log-body.ts';
import { listInSlices } from '../../../common/in-slices.ts';
import { type QueryResult, search } from '../procedures.ts';
import type { Parameters } from './parameters.ts';

/** A pipe of the request's query, with its text. */
export type WrittenPipe = Pipe & { readonly text: string };

export interface Aggregate extends Pick<QueryResult, 'warnings' | 'mistakes'> {
  /** The rows under the names of LogsQL. */
  readonly rows: ReadonlyMap<string, string>[];
}

export class LogsqlRequest {
  readonly exchange: Exchange;
  readonly parameters: Parameters;
  readonly pipes: readonly WrittenPipe[];
  readonly #filter: string;

  /** Throws BAD_REQUEST. */
  constructor(exchange: Exchange, parameters: Parameters) {
    this.exchange = exchange;
    this.parameters = parameters;
    const source = normalizeLogsql(parameters.required('query'));
    const [filter = '', ...texts] = splitPipeline(source);
    this.#filter = filter;
    const pipes = /^(?:1|t|true)$/i.test(parameters.text('ignore_pipes') ?? '')
      ? []
      : parsePipeline(source).pipes;
    this.pipes = pipes.map((pipe, i) => ({ ...pipe, text: texts[i] as string }));
  }

  /** The leading pipes after which each row still stands for one record, and has its time. */
  get recordPipes(): readonly WrittenPipe[] {
    const end = this.pipes.findIndex((pipe) => {
      const { columns = ['*'], removed } = fieldUse({ filter: ALL_RECORDS, pipes: [pipe] });
      return (
        isAggregate(pipe) ||
        pipe.kind === 'context' ||
        !hasField(columns, '_time') ||
        hasField(removed, '_time')
      );
    });
    return end < 0 ? this.pipes : this.pipes.slice(0, end);
  }

  /** Translates the request's filters with these pipes. A `range` replaces the request's own. Throws BAD_REQUEST. */
  translate(pipes: readonly (WrittenPipe | string)[], range?: TimeWindow | 'live'): Translation {
    const { parameters } = this;
    const texts = pipes.map((pipe) => (typeof pipe === 'string' ? pipe : pipe.text));
    return translateLogsql([this.#filter, ...texts].join(' | '), {
      filters: [...parameters.extraFilters, ...(range === undefined ? parameters.exactBounds : [])],
      window: range === 'live' ? ALL_TIME : (range ?? parameters.window),
      nowMs: range === 'live' ? undefined : parameters.timeMs,
    });
  }

  /** Runs a query, or continues it at a cursor. Rejects like `search.rows`. */
  async run(
    { text, window: { fromMs, toMs }, partitions }: Pick<Translation, 'text' | 'window' | 'partitions'>,
    context: CallContext,
    cursor?: string,
  ): Promise<QueryResult> {
    const input = {
      partition: partitions ?? '*',
      q: text,
      // As text, because a small number would be taken for seconds.
      ...(fromMs > 0 && { fromTime: new Date(fromMs).toISOString() }),
      ...(toMs < ALL_TIME.toMs && { toTime: new Date(Math.max(0, toMs)).toISOString() }),
      consistency: this.parameters.text('consistency'),
      cursor,
    };
    return (await handleAdmitted(
      context,
      { path: 'search.rows', input },
      search.rows.declared,
    )) as QueryResult;
  }

  /** Runs the request's filters with pipes that end in an aggregate. */
  async aggregate(pipes: readonly (WrittenPipe | string)[], range?: TimeWindow): Promise<Aggregate> {
    const { names, ...query } = this.translate(pipes, range);
    const { rows, warnings, mistakes } = await this.run(query, this.exchange.context);
    const named = rows.values().map((row) => new Map(names.entriesOf(row)));
    return { warnings, mistakes, rows: await listInSlices(this.exchange.context.clock, named) };
  }
}
