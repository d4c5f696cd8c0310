/** One LogsQL request, and the calls of `search.rows` that answer it. They run as its caller's own calls would. */

import { MendlogError, type TimeWindow } from '@mendlog/core';
import {
  ALL_TIME,
  fieldUse,
  hasField,
  isAggregate,
  type LogsqlOptions,
  logsqlOptions,
  namedPartitions,
  type Pipe,
  parseFilter,
  parsePipeline,
  type RowNames,
  rowNamesOf,
  splitPipeline,
} from '@mendlog/query';
import { listInSlices } from '@mendlog/transport/in-slices';
import { type CallContext, handleAdmitted } from '../../../api/calls/call-pipeline.ts';
import type { Exchange } from '../../../api/http/log-body.ts';
import { type QueryResult, search } from '../procedures.ts';
import type { Parameters } from './parameters.ts';

/** How the request's own text is read. Its pipes keep their names, by which the results are shown. */
const AS_WRITTEN = { isLogsql: true, keepsNames: true };

/** A query for `search.rows`. */
interface Composed {
  readonly text: string;
  readonly window: TimeWindow;
  /** The only partitions that can match, if the query names them, as names and `prefix*` patterns. */
  readonly partitions: readonly string[] | undefined;
  readonly names: RowNames;
}

/** A time range in whole steps, which replaces that of the request. With `steps`, each step is aggregated by itself. */
export interface Range {
  readonly steps?: NonNullable<LogsqlOptions['steps']>;
  readonly window: TimeWindow;
}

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
    // vlogscli ends a query with a semicolon. The line feed ends a comment, so that pipes can be added.
    const source = `${parameters.required('query').trimEnd().replace(/;$/, '')}\n`;
    const [filter = '', ...texts] = splitPipeline(source, AS_WRITTEN);
    this.#filter = filter;
    const pipes = /^(?:1|t|true)$/i.test(parameters.text('ignore_pipes') ?? '')
      ? []
      : parsePipeline(source, AS_WRITTEN).pipes;
    this.pipes = pipes.map((pipe, i) => ({ ...pipe, text: texts[i] as string }));
  }

  /** The leading pipes after which each row still stands for one record, and has its time. */
  get recordPipes(): readonly WrittenPipe[] {
    const end = this.pipes.findIndex((pipe) => {
      const { columns = ['*'], removed } = fieldUse({ pipes: [pipe] });
      return (
        isAggregate(pipe) ||
        pipe.kind === 'context' ||
        !hasField(columns, '_time') ||
        hasField(removed, '_time')
      );
    });
    return end < 0 ? this.pipes : this.pipes.slice(0, end);
  }

  /** Composes a query of the request's filters and these pipes. Throws BAD_REQUEST. */
  compose(pipes: readonly (WrittenPipe | string)[], range?: Range | 'live'): Composed {
    const { parameters } = this;
    const filters = [...parameters.extraFilters, ...(range === undefined ? parameters.exactBounds : [])];
    // A filter that is valid by itself cannot reach outside its parentheses.
    for (const filter of filters) parseFilter(filter, AS_WRITTEN);
    const { window, steps }: Range = range === 'live' ? { window: ALL_TIME } : (range ?? parameters);
    const options = logsqlOptions({ now: range === 'live' ? range : parameters.timeMs, filters, steps });
    const piped = pipes.map((pipe) => ` | ${typeof pipe === 'string' ? pipe : pipe.text}`).join('');
    const text = options + this.#filter + piped;
    return {
      text,
      window,
      partitions: namedPartitions(text),
      names: rowNamesOf(parsePipeline(piped, AS_WRITTEN).pipes),
    };
  }

  /** Runs a query, or continues it at a cursor. Rejects like `search.rows`. */
  async run(
    { text, window: { fromMs, toMs }, partitions }: Omit<Composed, 'names'>,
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
    return (await handleAdmitted(context, { path: 'search.rows', input }, search.rows.declared).catch(
      withoutPosition,
    )) as QueryResult;
  }

  /** Runs the request's filters with pipes that end in an aggregate. */
  async aggregate(pipes: readonly (WrittenPipe | string)[], range?: Range): Promise<Aggregate> {
    const { names, ...query } = this.compose(pipes, range);
    const { rows, warnings, mistakes } = await this.run(query, this.exchange.context);
    const named = rows.values().map((row) => new Map(names.entriesOf(row)));
    return { warnings, mistakes, rows: await listInSlices(this.exchange.context.clock, named) };
  }
}

/** A position in a composed query is not that in the text which the user wrote. */
function withoutPosition(thrown: unknown): never {
  if (!(thrown instanceof MendlogError) || thrown.details?.position === undefined) throw thrown;
  throw new MendlogError(thrown.code, thrown.message.replace(/ at position \d+/, ''));
}
