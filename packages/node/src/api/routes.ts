/** The REST route table, derived from the call declarations. */
import type { ErrorCode } from '@mendlog/core';
import type { z } from 'zod';
import { jsonCalls } from '../calls/all-calls.js';
import type { Shapes } from '../calls/call-pipeline.js';
import { type JsonCall, type Place, Text } from '../calls/json-call.js';
import type { Needs } from '../replication/protocol/identity.js';
import { NoInput } from '../replication/protocol/schemas.js';

export interface Route {
  readonly method: string;
  /** `:name` stands for one path segment. */
  readonly path: string;
  /** The procedure path, such as `hints.stats`. */
  readonly call: string;
  readonly needs: Needs;
  readonly shapes: Shapes;
  readonly summary: string;
  /** See JsonCall. */
  readonly linesAs?: string;
  readonly input?: z.ZodType;
  /** Absent if the response is plain text. */
  readonly output?: z.ZodType;
  readonly status: number;
  readonly errors: readonly ErrorCode[];
  readonly statusOf?: (response: unknown) => number;
}

type Declared = JsonCall<z.ZodType, z.ZodType> & Pick<Shapes, 'type'>;

export const ROUTES: readonly Route[] = Object.entries(jsonCalls).flatMap(([subject, calls]) =>
  Object.entries<{ readonly declared: Declared }>(calls).flatMap(([name, { declared }]) =>
    [declared.at, declared.alsoAt].flatMap((place) =>
      place === undefined ? [] : routeAt(place, `${subject}.${name}`, declared),
    ),
  ),
);

function routeAt(place: Place, call: string, declared: Declared): Route {
  const [method = '', path = ''] = place.split(' ');
  const { needs, summary, input, output, status = 200, errors = [], statusOf, linesAs } = declared;
  return {
    method,
    path,
    call,
    needs,
    shapes: { type: declared.type, input, output },
    summary,
    ...(linesAs === undefined ? {} : { linesAs }),
    ...(input === NoInput ? {} : { input }),
    ...(output === Text ? {} : { output }),
    status,
    errors,
    ...(statusOf === undefined ? {} : { statusOf }),
  };
}
