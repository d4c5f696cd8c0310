/** Serves REST from the route table. */

import { isUtf8 } from 'node:buffer';
import { LIMITS, MendlogError } from '@mendlog/core';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { linesOf } from '../../common/split-input.ts';
import { admitRequest, handleAdmitted } from '../calls/call-pipeline.ts';
import { RECORD_OVERHEAD_BYTES } from '../calls/value-sizes.ts';
import type { Preconditions } from '../calls/write-headers.ts';
import type { BodyAccount } from '../overload/body-budget.ts';
import { withIdempotencyHeader } from './call-context.ts';
import { isTagged, serveTagged } from './etag-conditions.ts';
import { decodeSegment, methodNotAllowed, type RouteTable } from './find-route.ts';
import { hasBody, readJsonBody } from './json-body.ts';
import { asText, type Exchange, readLogBody, withBodyAccount } from './log-body.ts';
import { openApiDocument } from './openapi.ts';
import { refuse, sendJson, sendText } from './rest-responses.ts';
import type { Route } from './routes.ts';

const DOCUMENT_PATH = '/openapi.json';

/** Routes and serves a REST request. Always sends a response, and never throws. */
export async function serveRest(table: RouteTable, exchange: Exchange): Promise<void> {
  const { request, response } = exchange;
  const context = withIdempotencyHeader(exchange.context, request);
  try {
    const { path, parameters: inQuery } = targetOf(request.url ?? '/');
    // Node.js omits the body of a response to HEAD.
    const method = request.method === 'HEAD' ? 'GET' : (request.method ?? 'GET');
    if (path === DOCUMENT_PATH) {
      if (method !== 'GET') throw methodNotAllowed(path, ['GET']);
      sendJson(response, 200, openApiDocument(table.routes));
      return;
    }
    const subtree = table.subtreeOf(path);
    if (subtree !== undefined) {
      const segments = path.split('/').slice(2).filter(Boolean).map(decodeSegment);
      return await subtree.serve(exchange, { method, segments, query: inQuery ?? new URLSearchParams() });
    }
    const query = inQuery === undefined ? {} : withoutRepeats(inQuery);
    const { route, parameters } = table.find(method, path);
    const inputOf = (given: Record<string, unknown>) => {
      checkNotContradicted(parameters, given);
      return Object.assign(given, parameters);
    };
    if (route.format !== undefined) return await route.format.serve(exchange, inputOf(query));
    await admitRequest(context, route.call, route.declared);
    const execute = (given: Record<string, unknown>, preconditions?: Preconditions) =>
      handleAdmitted(context, { path: route.call, input: inputOf(given), preconditions }, route.declared);
    const { partitionId: partition = '' } = parameters;
    if (route.hasEntityTag && isTagged(exchange, route, partition)) {
      const given = await readInput(exchange, query, route);
      return await serveTagged(exchange, {
        route,
        partition,
        execute: (expected) => execute(given, expected),
      });
    }
    if (route.respond !== undefined)
      return await route.respond(exchange, await readInput(exchange, query, route), execute);
    const { linesAs } = route;
    const result = await (linesAs === undefined
      ? execute(await readInput(exchange, query, route))
      : withBodyAccount(exchange, async (account) =>
          execute({ ...query, [linesAs]: await readLines(exchange, account) }),
        ));
    const status = route.statusOf?.(result) ?? route.status;
    if (route.output === undefined) sendText(response, status, String(result));
    else sendJson(response, status, result);
  } catch (thrown) {
    refuse(request, response, thrown);
  }
}

/** Reads the input other than path parameters, from the query or the body. Throws BAD_REQUEST. */
async function readInput(
  exchange: Exchange,
  query: Record<string, string>,
  route: Route,
): Promise<Record<string, unknown>> {
  const { request, intake } = exchange;
  if (route.method === 'GET' || route.method === 'DELETE') {
    if (hasBody(request)) await refuseBody(exchange, route);
    return query;
  }
  const body = await readJsonBody(request, intake);
  const [inQuery] = Object.keys(query);
  if (inQuery !== undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      `${route.method} ${route.path} takes no query: ${inQuery} belongs in the body`,
    );
  // PUT and PATCH change existing state, and curl sends no body when it cannot read the file.
  if (body === undefined && route.method !== 'POST')
    throw new MendlogError('BAD_REQUEST', `${route.method} ${route.path} requires a body, even if only {}`);
  return body ?? {};
}

/**
 * Throws BAD_REQUEST if a GET or DELETE request has a body with fields, which would be ignored. Allows `{}`, which many
 * clients always send.
 */
async function refuseBody({ request, intake }: Exchange, { method, path }: Route): Promise<void> {
  // An unreadable body is rejected too.
  const [name] = await readJsonBody(request, intake).then(
    (body) => Object.keys(body ?? {}),
    () => ['the input'],
  );
  if (name !== undefined)
    throw new MendlogError('BAD_REQUEST', `${method} ${path} takes no body: ${name} belongs in the query`);
}

/** A path parameter may be repeated in the input, but only with the same value. Throws BAD_REQUEST. */
function checkNotContradicted(inPath: Record<string, string>, given: Record<string, unknown>): void {
  const name = Object.keys(inPath).find((name) => Object.hasOwn(given, name) && given[name] !== inPath[name]);
  if (name !== undefined)
    throw new MendlogError('BAD_REQUEST', `${name} in the path conflicts with ${name} in the query or body`);
}

function targetOf(target: string): { path: string; parameters?: URLSearchParams } {
  // Fast path for the common case: no query and no escapes.
  if (/^\/[\w./~@-]*$/.test(target)) return { path: target };
  // A leading // must not be parsed as a host.
  const url = target.startsWith('/') ? `http://node${target}` : target;
  if (!URL.canParse(url)) throw new MendlogError('BAD_REQUEST', 'the request target is not a path');
  return { path: pathIn(target), parameters: new URL(url).searchParams };
}

/** Throws BAD_REQUEST for a repeated parameter. */
export function withoutRepeats(query: URLSearchParams): Record<string, string> {
  const parameters = [...query];
  const twice = parameters.find(([name], i) => parameters.findIndex(([other]) => other === name) !== i);
  if (twice !== undefined) throw new MendlogError('BAD_REQUEST', `${twice[0]} is given twice`);
  return Object.fromEntries(parameters);
}

/** Returns the raw path. URL would remove the segments `.` and `..`, which are valid keys. */
function pathIn(target: string): string {
  return target.replace(/^https?:\/\/[^/?#]*/i, '').replace(/[?#].*$/s, '') || '/';
}

type Line = string | { readonly messageBase64: string };

/**
 * Reads the body and splits it into lines, with those that are not UTF-8 in base64. Stops one line past the record
 * limit of a write, so that validation rejects the request. Throws the errors of readLogBody().
 */
async function readLines(exchange: Exchange, account: BodyAccount): Promise<Line[]> {
  const body = asText(await readLogBody(exchange, { bytesMax: LIMITS.jsonBodyBytesMax, account }));
  const splitter = linesOf(body);
  const lines: Buffer[] = [];
  for (let line = splitter.next(); line && lines.length <= LIMITS.batchRecordsMax; line = splitter.next())
    lines.push(asBuffer(line));
  // Reserve the memory before creating the strings, because the request may have to wait for it.
  await account.take(2 * body.length + lines.length * RECORD_OVERHEAD_BYTES);
  const isText = isUtf8(body);
  return lines.map((line) =>
    isText || isUtf8(line) ? line.toString() : { messageBase64: line.toString('base64') },
  );
}
