/** Results and errors in Elasticsearch's format, with the statuses that make its clients retry what can succeed. */
import type { ServerResponse } from 'node:http';
import { ERROR_CODES, type ErrorShape } from '@mendlog/core';
import type { BulkItem } from '../ingest/bulk-items.js';
import type { ItemOutcome } from '../ingest/bulk-write.js';
import { INGEST_LIMITS } from '../ingest/limits.js';
import { sendJson } from './rest-responses.js';

/** The JSON of one result, apart from its index and a full reason. */
const RESULT_BYTES_MAX = 128;
/** By default, Vector drops the failed items of a successful request. */
const RETRIES_ONLY_REQUESTS = /^vector\//i;
/** The bulk helper of these clients, which pino-elasticsearch uses, stops sending after a failed request. */
const RETRIES_ONLY_ITEMS = /^(?:elasticsearch|elastic-transport|opensearch)-js\//;

export function responseBytesOf(items: readonly BulkItem[]): number {
  return items.reduce((sum, { partition }) => sum + RESULT_BYTES_MAX + partition.length, 0);
}

/** Whether the cause is in the cluster rather than in the request. */
export function isTemporary({ code }: ErrorShape): boolean {
  const { retryable, httpStatus } = ERROR_CODES[code];
  return retryable || httpStatus >= 500 || httpStatus === 409 || code === 'NOT_REPLICA';
}

export function sendOutcomes(
  response: ServerResponse,
  outcomes: readonly ItemOutcome[],
  tookMs: number,
): void {
  const temporary = outcomes.find(({ error }) => error !== undefined && isTemporary(error))?.error;
  if (temporary !== undefined && failsAsWhole(response, outcomes)) {
    sendError(response, temporary);
    return;
  }
  let errors = 0;
  const items = outcomes.map(({ item: { action, partition }, error }) => {
    if (error === undefined) return { [action]: { _index: partition, status: 201, result: 'created' } };
    // 429 is the only status of an item that clients retry.
    const status = isTemporary(error) ? 429 : error.code === 'FORBIDDEN' ? 403 : 400;
    const reason = ++errors <= INGEST_LIMITS.bulkReasonsMax ? reasonOf(error) : error.code;
    return { [action]: { _index: partition, status, error: { type: typeOf(error), reason } } };
  });
  sendJson(response, 200, { took: Math.round(tookMs), errors: errors > 0, items });
}

export function sendError(response: ServerResponse, error: ErrorShape): void {
  const { httpStatus } = ERROR_CODES[error.code];
  const status = isTemporary(error) && httpStatus !== 429 ? 503 : httpStatus;
  const cause = { type: typeOf(error), reason: reasonOf(error) };
  const body = { error: { root_cause: [cause], ...cause }, status };
  // Some clients send their password only after this challenge.
  if (status === 401) response.appendHeader('www-authenticate', 'Basic realm="mendlog"');
  if (isTemporary(error) && ignoresStatus(response)) sendUnfinished(response, status, body);
  else sendJson(response, status, body);
}

/** Whether the sender is more certain to retry a temporary failure of the request than one of its items. */
function failsAsWhole(response: ServerResponse, outcomes: readonly ItemOutcome[]): boolean {
  const agent = response.req.headers['user-agent'] ?? '';
  if (ignoresStatus(response) || RETRIES_ONLY_REQUESTS.test(agent)) return true;
  return !RETRIES_ONLY_ITEMS.test(agent) && outcomes.every(({ error }) => error !== undefined);
}

/**
 * rsyslog discards a batch after any complete response, even a 503, and sends it again only if the transfer
 * fails. Unlike the other clients, it sends no User-Agent.
 */
function ignoresStatus({ req }: ServerResponse): boolean {
  return req.method === 'POST' && req.headers['user-agent'] === undefined;
}

/** Closes the connection one byte before the declared end of the body. */
function sendUnfinished(response: ServerResponse, status: number, body: object): void {
  const text = JSON.stringify(body);
  const length = Buffer.byteLength(text) + 1;
  response.writeHead(status, {
    'content-type': 'application/json',
    'content-length': length,
    connection: 'close',
  });
  response.end(text);
}

function typeOf(error: ErrorShape): string {
  if (error.code === 'UNAUTHORIZED' || error.code === 'FORBIDDEN') return 'security_exception';
  return isTemporary(error) ? 'es_rejected_execution_exception' : 'illegal_argument_exception';
}

function reasonOf({ code, message }: ErrorShape): string {
  return `${code}: ${message}`;
}
