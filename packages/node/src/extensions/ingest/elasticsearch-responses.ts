/** Results and errors in Elasticsearch's format, with the statuses that make its clients retry what can succeed. */
import type { ServerResponse } from 'node:http';
import { ERROR_CODES, type ErrorShape } from '@mendlog/core';
import { sendJson } from '../../api/http/rest-responses.ts';
import type { BulkItem } from './bulk-items.ts';
import type { ItemOutcome } from './bulk-write.ts';
import { INGEST_LIMITS } from './limits.ts';

/** The maximum JSON size of one item's result, excluding its index name and a full error reason. */
const RESULT_BYTES_MAX = 128;
/**
 * Matches the User-Agent of Vector, which by default retries failed requests, but drops the failed items of a
 * successful request.
 */
const RETRIES_ONLY_REQUESTS = /^vector\//i;
/**
 * Matches the User-Agent of the JavaScript clients whose bulk helper retries failed items, but stops sending after a
 * failed request. pino-elasticsearch uses that helper.
 */
const RETRIES_ONLY_ITEMS = /^(?:elasticsearch|elastic-transport|opensearch)-js\//;

export function responseBytesOf(items: readonly BulkItem[]): number {
  return items.reduce((sum, { partition }) => sum + RESULT_BYTES_MAX + partition.length, 0);
}

/** Whether a retry may succeed, because the cause of the error is in the cluster rather than in the request. */
export function isTemporary({ code }: ErrorShape): boolean {
  if (code === 'IDEMPOTENCY_CONFLICT') return false;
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

/**
 * Whether to report a temporary failure as an error of the whole request rather than of single items. The choice
 * depends on which of the two the sender is more certain to retry.
 */
function failsAsWhole(response: ServerResponse, outcomes: readonly ItemOutcome[]): boolean {
  const agent = response.req.headers['user-agent'] ?? '';
  if (ignoresStatus(response) || RETRIES_ONLY_REQUESTS.test(agent)) return true;
  return !RETRIES_ONLY_ITEMS.test(agent) && outcomes.every(({ error }) => error !== undefined);
}

/**
 * Whether the sender appears to be rsyslog, which, unlike the other clients, sends no User-Agent. rsyslog discards a
 * batch after any complete response, even a 503, and sends it again only if the transfer fails.
 */
function ignoresStatus({ req }: ServerResponse): boolean {
  return req.method === 'POST' && req.headers['user-agent'] === undefined;
}

/** Sends a response that ends one byte short of its Content-Length, so that the sender sees a failed transfer. */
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
