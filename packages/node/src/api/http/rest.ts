/** Serves REST from the route table. */

import { MendlogError } from '@mendlog/core';
import { admitRequest, handleAdmitted } from '../calls/call-pipeline.js';
import { withIdempotencyHeader } from './call-context.js';
import { ELASTICSEARCH_PATH, serveElasticsearch } from './elasticsearch.js';
import { serveIngest } from './ingest-request.js';
import { hasBody, readJsonBody } from './json-body.js';
import { readLines } from './lines-body.js';
import { type Exchange, withBodyAccount } from './log-body.js';
import { openApiDocument } from './openapi.js';
import { QUERY_CALL, serveQuery } from './query-request.js';
import { refuse, sendJson, sendText } from './rest-responses.js';
import { ROUTES, type Route } from './routes.js';

const DOCUMENT_PATH = '/openapi.json';

/** Routes and serves a REST request. Always sends a response, and never throws. */
export async function serveRest(exchange: Exchange): Promise<void> {
  const { request, response } = exchange;
  const context = withIdempotencyHeader(exchange.context, request);
  try {
    const { path, query } = targetOf(request.url ?? '/');
    // Node.js omits the body of a response to HEAD.
    const method = request.method === 'HEAD' ? 'GET' : (request.method ?? 'GET');
    if (path === DOCUMENT_PATH) {
      if (method !== 'GET') throw methodNotAllowed(path, ['GET']);
      sendJson(response, 200, openApiDocument());
      return;
    }
    if (ELASTICSEARCH_PATH.test(path)) {
      const segments = path.split('/').slice(2).filter(Boolean).map(decodeSegment);
      return await serveElasticsearch(exchange, { method, segments, query });
    }
    const { route, parameters } = findRoute(method, path);
    const inputOf = (given: Record<string, unknown>) => {
      checkNotContradicted(parameters, given);
      return Object.assign(given, parameters);
    };
    if (route.protocol !== undefined) return await serveIngest(exchange, route.protocol, inputOf(query));
    await admitRequest(context, route.call, route.declared);
    const execute = (given: Record<string, unknown>) =>
      handleAdmitted(context, { path: route.call, input: inputOf(given) }, route.declared);
    if (route.call === QUERY_CALL)
      return await serveQuery(exchange, await readInput(exchange, query, route), execute);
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

/** Routes with pre-split paths, indexed by segment count. */
const ROUTES_BY_LENGTH = new Map<number, { route: Route; segments: readonly string[] }[]>();
for (const route of ROUTES) {
  const segments = route.path.split('/');
  const alike = ROUTES_BY_LENGTH.get(segments.length) ?? [];
  ROUTES_BY_LENGTH.set(segments.length, [...alike, { route, segments }]);
}

function findRoute(method: string, path: string): { route: Route; parameters: Record<string, string> } {
  const given = path.split('/');
  const matching = (ROUTES_BY_LENGTH.get(given.length) ?? []).filter(({ segments }) =>
    segments.every((segment, i) => segment === given[i] || segment[0] === ':'),
  );
  if (matching.length === 0) {
    const remedy = path.endsWith('/_bulk') ? 'the bulk API is under /elasticsearch' : 'see /openapi.json';
    throw new MendlogError('NOT_FOUND', `unknown path ${path}: ${remedy}`);
  }
  const found = matching.find(({ route }) => route.method === method);
  if (found !== undefined) return { route: found.route, parameters: parametersIn(found.segments, given) };
  throw methodNotAllowed(
    path,
    matching.map(({ route }) => route.method),
  );
}

function parametersIn(segments: readonly string[], given: readonly string[]): Record<string, string> {
  const parameters: Record<string, string> = {};
  for (const [i, segment] of segments.entries())
    if (segment.startsWith(':')) parameters[segment.slice(1)] = decodeSegment(given[i] ?? '');
  return parameters;
}

function methodNotAllowed(path: string, methods: readonly string[]): MendlogError {
  const allow = methods.flatMap((method) => (method === 'GET' ? ['GET', 'HEAD'] : [method])).join(', ');
  return new MendlogError('METHOD_NOT_ALLOWED', `${path} takes ${allow}`, { details: { allow } });
}

function targetOf(target: string): { path: string; query: Record<string, string> } {
  // Fast path for the common case: no query and no escapes.
  if (/^\/[\w./~-]*$/.test(target)) return { path: target, query: {} };
  return { query: queryIn(target), path: pathIn(target) };
}

/** Parses the query string. Throws BAD_REQUEST, also for a repeated parameter. */
function queryIn(target: string): Record<string, string> {
  // A leading // must not be parsed as a host.
  const url = target.startsWith('/') ? `http://node${target}` : target;
  if (!URL.canParse(url)) throw new MendlogError('BAD_REQUEST', 'the request target is not a path');
  const parameters = [...new URL(url).searchParams];
  const query = Object.fromEntries(parameters);
  const twice = parameters.find(([name], i) => parameters.findIndex(([other]) => other === name) !== i);
  if (twice !== undefined) throw new MendlogError('BAD_REQUEST', `${twice[0]} is given twice`);
  return query;
}

/** Returns the raw path. URL would remove the segments `.` and `..`, which are valid keys. */
function pathIn(target: string): string {
  return target.replace(/^https?:\/\/[^/?#]*/i, '').replace(/[?#].*$/s, '') || '/';
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch (cause) {
    throw new MendlogError('BAD_REQUEST', 'the path contains an invalid percent escape', { cause });
  }
}
