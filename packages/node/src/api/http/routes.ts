/** The REST route table, derived from the call declarations. */

import type { ErrorCode } from '@mendlog/core';
import { z } from 'zod';
import { policyOf } from '../../protocol/call-policy.js';
import { NoInput } from '../../protocol/schemas.js';
import { jsonCalls } from '../calls/all-calls.js';
import type { Declaration } from '../calls/call-pipeline.js';
import { type JsonDeclaration, type Place, Text } from '../calls/json-call.js';
import { WRITE_ERRORS } from '../calls/records/procedures.js';
import { INGEST_PROTOCOLS, type IngestProtocol } from './ingest-protocols.js';
import { QUERY_CALL, QueryParameters } from './query-request.js';

export interface Route {
  readonly method: string;
  /** The URL path, in which `:name` stands for one path segment. */
  readonly path: string;
  /** The procedure path, such as `hints.stats`. */
  readonly call: string;
  readonly declared: Declaration;
  readonly summary: string;
  /** The input field that receives the lines of a plain-text body. */
  readonly linesAs?: string;
  /** Set on the routes that take logs in a sender's own format. `input` then describes the path and query. */
  readonly protocol?: IngestProtocol;
  readonly input?: z.ZodType;
  /** The schema of the JSON response. Absent if the response is plain text. */
  readonly output?: z.ZodType;
  readonly status: number;
  readonly errors: readonly ErrorCode[];
  readonly statusOf?: (response: unknown) => number;
}

/** The call behind all log ingest routes. It accepts any input, because each log format has a parser of its own. */
export const INGEST: Pick<Route, 'call' | 'declared'> = {
  call: 'records.ingest',
  declared: {
    ...policyOf('mutation', { needs: 'append', route: 'local', scope: 'custom' }),
    input: z.custom(),
  },
};

const CALL_ROUTES = Object.entries(jsonCalls).flatMap(([subject, calls]) =>
  Object.entries<{ readonly declared: JsonDeclaration }>(calls).flatMap(([name, { declared }]) =>
    [declared.at, declared.alsoAt].flatMap((place) =>
      place === undefined ? [] : routeAt(place, `${subject}.${name}`, declared),
    ),
  ),
);

export const ROUTES: readonly Route[] = [
  ...CALL_ROUTES,
  ...INGEST_PROTOCOLS.map((protocol) => ({
    method: 'POST',
    path: protocol.path,
    ...INGEST,
    summary: protocol.summary,
    protocol,
    input: protocol.input,
    output: protocol.output,
    status: 200,
    errors: WRITE_ERRORS,
  })),
];

function routeAt(place: Place, call: string, declared: JsonDeclaration): Route {
  const [method = '', path = ''] = place.split(' ');
  const { summary, input, output, status = 200, errors = [], statusOf, linesAs } = declared;
  return {
    method,
    path,
    call,
    declared,
    summary,
    ...(linesAs === undefined ? {} : { linesAs }),
    ...(input === NoInput ? {} : { input }),
    ...(output === Text ? {} : { output }),
    status,
    errors,
    ...(statusOf === undefined ? {} : { statusOf }),
    ...(call === QUERY_CALL && { input: QueryParameters, errors: [...errors, 'NOT_FOUND'] }),
  };
}
