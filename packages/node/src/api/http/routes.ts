/** The REST route table, derived from the call declarations. */

import type { ServerResponse } from 'node:http';
import type { ErrorCode, ErrorShape } from '@mendlog/core';
import type { z } from 'zod';
import { NoInput } from '../../protocol/schemas.ts';
import type { Declaration } from '../calls/call-pipeline.ts';
import { type CallTable, callsIn } from '../calls/handler-table.ts';
import { type JsonDeclaration, type Place, Text } from '../calls/json-call.ts';
import type { Exchange } from './log-body.ts';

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
  readonly hasEntityTag?: true;
  readonly refusedPartitions?: readonly object[] | undefined;
  /** Set if the body has a format of its own. `input` then describes the path and query. */
  readonly format?: BodyFormat;
  /** Executes the call and responds, in place of the usual JSON response. */
  readonly respond?: (
    exchange: Exchange,
    input: Record<string, unknown>,
    execute: (input: Record<string, unknown>) => Promise<unknown>,
  ) => Promise<void>;
  /** The media types of a successful response other than JSON, as an OpenAPI `content` object. */
  readonly otherContent?: object;
  readonly input?: z.ZodType;
  /** The schema of the JSON response. Absent if the response is plain text. */
  readonly output?: z.ZodType;
  readonly status: number;
  readonly errors: readonly ErrorCode[];
  readonly statusOf?: (response: unknown) => number;
}

export type SendError = (response: ServerResponse, error: ErrorShape) => void;

/** How a route with its own body format is served, and what the OpenAPI document says of it. */
export interface BodyFormat {
  /** Admits and serves the request. Always sends a response, and never throws. */
  serve(exchange: Exchange, input: unknown): Promise<void>;
  /** Returns a function that sends an error in the format. Absent if errors are problem details. */
  sendError?(mediaType: string): Promise<SendError>;
  /** The media types of the request and of an error in the format, as OpenAPI `content` objects. */
  readonly content: object;
  readonly errorContent?: object;
  readonly headers?: Readonly<Record<string, z.ZodType>>;
  readonly isBodyRequired?: true;
  /** Whether full success is reported with 204. */
  readonly hasEmptyResponse?: true;
}

/** The paths below one prefix, which imitate the API of another product and are not in the OpenAPI document. */
export interface Subtree {
  readonly path: RegExp;
  serve(
    exchange: Exchange,
    target: { method: string; segments: string[]; query: URLSearchParams },
  ): Promise<void>;
  readonly sendError: SendError;
}

/** What extensions add to REST, beyond the routes of their JSON calls. */
export interface RestAdditions {
  readonly routes: readonly Route[];
  readonly subtrees: readonly Subtree[];
  /** Changes to the routes of JSON calls, by procedure path. */
  readonly overrides: Readonly<Record<string, (route: Route) => Route>>;
}

export function restRoutes(
  jsonCalls: CallTable<JsonDeclaration>,
  { routes, overrides }: RestAdditions,
): Route[] {
  const ofCalls = callsIn(jsonCalls).flatMap(({ subject, name, declared }) =>
    [declared.at, declared.alsoAt].flatMap((place) =>
      place === undefined ? [] : routeAt(place, `${subject}.${name}`, declared),
    ),
  );
  return [...ofCalls.map((route) => overrides[route.call]?.(route) ?? route), ...routes];
}

function routeAt(place: Place, call: string, declared: JsonDeclaration): Route {
  const [method = '', path = ''] = place.split(' ');
  const { summary, input, output, status = 200, errors = [], statusOf, linesAs, hasEntityTag } = declared;
  return {
    method,
    path,
    call,
    declared,
    summary,
    ...(linesAs === undefined ? {} : { linesAs }),
    ...(hasEntityTag && { hasEntityTag }),
    refusedPartitions: declared.refusedPartitions,
    ...(input === NoInput ? {} : { input }),
    ...(output === Text ? {} : { output }),
    status,
    errors,
    ...(statusOf === undefined ? {} : { statusOf }),
  };
}
