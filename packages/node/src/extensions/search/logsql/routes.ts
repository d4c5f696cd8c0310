/** Serves the read API of VictoriaLogs, for its Grafana data source, `vmalert` and `vlogscli`. */

import { ERROR_CODES, MendlogError } from '@mendlog/core';
import { admitRequest } from '../../../api/calls/call-pipeline.ts';
import { errorShapeOf } from '../../../api/calls/error-shape.ts';
import { methodNotAllowed } from '../../../api/http/find-route.ts';
import { hasBody } from '../../../api/http/json-body.ts';
import { sendLargeJson } from '../../../api/http/large-json.ts';
import type { Exchange } from '../../../api/http/log-body.ts';
import { mediaTypeOf, readJsonBytes, unsupported } from '../../../api/http/request-body.ts';
import { refuse, sendJson } from '../../../api/http/rest-responses.ts';
import type { SendError, Subtree } from '../../../api/http/routes.ts';
import { search } from '../procedures.ts';
import { invalid, Parameters } from './parameters.ts';
import { removedAmong } from './removed.ts';
import { LogsqlRequest } from './request.ts';
import { sendRows } from './rows.ts';
import { hits, statsQuery, statsQueryRange } from './series.ts';
import { sendArrivals, sendTail } from './tail.ts';
import { fieldNames, fieldValues, streamFieldNames, streamFieldValues } from './values.ts';

const FORM_TYPE = 'application/x-www-form-urlencoded';
/** The release of VictoriaLogs whose API this is. The data source's health check compares it with the one it needs. */
const BUILD_INFO = { status: 'success', data: { version: 'v1.54.0-mendlog' } };

/** Each route resolves to its JSON response, or has sent a response of its own. */
const LOGSQL_ROUTES = new Map<string, (request: LogsqlRequest) => Promise<unknown>>([
  ['query', sendRows],
  ['tail', sendTail],
  ['hits', hits],
  ['stats_query', statsQuery],
  ['stats_query_range', statsQueryRange],
  ['field_names', fieldNames],
  ['field_values', fieldValues],
  ['streams', (request) => fieldValues(request, '_stream')],
  ['stream_field_names', streamFieldNames],
  ['stream_field_values', streamFieldValues],
]);

/** All routes that take parameters, by their paths below `/select/`. */
const ROUTES = new Map<string, (exchange: Exchange, parameters: Parameters) => Promise<unknown>>([
  ['console/tail', sendArrivals],
  ['console/removed', removedAmong],
]);
for (const [name, route] of LOGSQL_ROUTES)
  ROUTES.set(`logsql/${name}`, (exchange, parameters) => route(new LogsqlRequest(exchange, parameters)));

/** The clients show the body of an error as it is. */
const sendError: SendError = (response, { code, message }) => {
  response.writeHead(ERROR_CODES[code].httpStatus, { 'content-type': 'text/plain; charset=utf-8' });
  response.end(`${code}: ${message}\n`);
};

export const LOGSQL_API: Subtree = {
  path: /^\/select\//,
  sendError,
  async serve(exchange, { method, segments, query }) {
    const { request, response, context } = exchange;
    try {
      await admitRequest(context, 'search.rows', search.rows.declared);
      const path = segments.join('/');
      if (path === 'buildinfo') return sendJson(response, 200, BUILD_INFO);
      const route = ROUTES.get(path);
      if (route === undefined || segments.length !== 2)
        throw new MendlogError(
          'NOT_FOUND',
          `/select/${path} is not supported; /select/logsql/ has ${[...LOGSQL_ROUTES.keys()].join(', ')}`,
        );
      if (method !== 'GET' && method !== 'POST') throw methodNotAllowed(`/select/${path}`, ['GET', 'POST']);
      expectNoTenant(request);
      const parameters = new Parameters([...(await formOf(exchange)), ...query], Date.now());
      const result = await route(exchange, parameters);
      if (result !== undefined) await sendLargeJson(exchange, result);
    } catch (thrown) {
      if (!response.headersSent) return refuse(request, response, thrown, sendError);
      // Only a broken response tells the client that rows are missing.
      if (!response.destroyed)
        context.log.warn('a LogsQL response was cut off', { error: errorShapeOf(thrown).message });
      response.destroy();
    }
  },
};

/** To ignore a tenant would show its users the logs of all. */
function expectNoTenant({ headers: { accountid, projectid } }: Exchange['request']): void {
  if ([accountid, projectid].some((id) => id && id !== '0'))
    throw invalid('AccountID and ProjectID must be 0; give each tenant a token with a prefix');
}

async function formOf({ request, intake }: Exchange): Promise<URLSearchParams> {
  if (!hasBody(request)) return new URLSearchParams();
  if (mediaTypeOf(request) !== FORM_TYPE) throw unsupported(`the content type must be ${FORM_TYPE}`);
  return new URLSearchParams((await readJsonBytes(request, intake)).toString());
}
