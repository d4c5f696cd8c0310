/**
 * The REST-only features of `GET /api/query`, for tools that poll a fixed URL: relative times such as `fromTime=5m`,
 * and `format=prometheus`.
 */

import { MendlogError, UNITS_MS } from '@mendlog/core';
import { z } from 'zod';
import { Time } from '../../api/calls/time-input.ts';
import { sendLargeJson } from '../../api/http/large-json.ts';
import type { Exchange } from '../../api/http/log-body.ts';
import { TEXT_CONTENT } from '../../api/http/openapi.ts';
import { sendText } from '../../api/http/rest-responses.ts';
import type { RestAdditions } from '../../api/http/routes.ts';
import { QueryInput, QueryOutput } from './procedures.ts';
import { gaugeLayoutOf, gaugeText } from './query-gauges.ts';

const AGE = /^([0-9]{1,9})(ms|s|m|h|d)$/;
const TimeOrAge = z.union([z.string().regex(AGE), Time.unwrap()]).optional();

/** Describes the route in the OpenAPI document. */
const QueryParameters = QueryInput.extend({
  fromTime: TimeOrAge,
  toTime: TimeOrAge,
  format: z.enum(['json', 'prometheus']).optional(),
});

export const QUERY_ROUTE: RestAdditions['overrides'] = {
  'search.rows': (route) => ({
    ...route,
    input: QueryParameters,
    errors: [...route.errors, 'NOT_FOUND'],
    respond: serveQuery,
    otherContent: TEXT_CONTENT,
  }),
};

/**
 * Runs the query and sends its result as JSON or as Prometheus gauges. Throws BAD_REQUEST, and the errors of the query
 * and of gaugeText().
 */
async function serveQuery(
  exchange: Exchange,
  { format = 'json', ...given }: Record<string, unknown>,
  execute: (input: Record<string, unknown>) => Promise<unknown>,
): Promise<void> {
  const { response, context } = exchange;
  if (format === 'json') return await sendLargeJson(exchange, await execute(withAgesResolved(given)));
  if (format !== 'prometheus') throw new MendlogError('BAD_REQUEST', 'format must be json or prometheus');
  // The range ends now by default. Otherwise a record that is dated in the future would keep an alert firing until that
  // time.
  const { q = '', fromTime, toTime = '0s' } = given;
  const [fromMs, toMs] = [ageMsOf(fromTime), ageMsOf(toTime)];
  if (fromMs === undefined || toMs === undefined || fromMs <= toMs)
    throw new MendlogError(
      'BAD_REQUEST',
      'format=prometheus needs a relative time range, such as fromTime=5m or fromTime=6m&toTime=1m',
    );
  const layout = gaugeLayoutOf(String(q));
  const text = gaugeText(layout, QueryOutput.parse(await execute(withAgesResolved({ ...given, toTime }))));
  context.responses?.expectRoom(text.length);
  context.responses?.charge(text.length);
  sendText(response, 200, text);
}

function withAgesResolved(given: Record<string, unknown>): Record<string, unknown> {
  const input = { ...given };
  const nowMs = Date.now();
  for (const end of ['fromTime', 'toTime']) {
    const ageMs = ageMsOf(given[end]);
    if (ageMs !== undefined) input[end] = new Date(Math.max(0, nowMs - ageMs)).toISOString();
  }
  return input;
}

function ageMsOf(time: unknown): number | undefined {
  const [, count, unit = ''] = AGE.exec(String(time)) ?? [];
  return count === undefined ? undefined : Number(count) * (UNITS_MS[unit] ?? 1);
}
