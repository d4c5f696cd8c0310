/** Serves the part of Elasticsearch's API that log shippers use: `_bulk`, and the handshake before it. */

import { MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { admitRequest } from '../../api/calls/call-pipeline.ts';
import { valid } from '../../api/calls/error-shape.ts';
import { unsupportedCondition } from '../../api/calls/write-headers.ts';
import { asText, type Exchange } from '../../api/http/log-body.ts';
import { withoutRepeats } from '../../api/http/rest.ts';
import { refuse, sendJson } from '../../api/http/rest-responses.ts';
import { WriteLevel } from '../../protocol/schemas.ts';
import { parseBulk } from './bulk-items.ts';
import { BulkWrite } from './bulk-write.ts';
import { handshakeResponse } from './elasticsearch-handshake.ts';
import { isTemporary, responseBytesOf, sendError, sendOutcomes } from './elasticsearch-responses.ts';
import { INGEST, ingestBody } from './ingest-request.ts';
import { logRejected } from './rejection-log.ts';

/** The query parameters of `_bulk`. Others that clients add, such as `refresh` and `timeout`, are ignored. */
const BulkQuery = z.object({ consistency: WriteLevel.optional() });

interface Target {
  readonly method: string;
  /** The decoded path below /elasticsearch. */
  readonly segments: readonly string[];
  readonly query: URLSearchParams;
}

/** Serves a request under /elasticsearch. Always sends a response, and never throws. */
export async function serveElasticsearch(exchange: Exchange, target: Target): Promise<void> {
  const { request, response, context } = exchange;
  const { method, segments } = target;
  // The official clients reject a response without this header.
  response.setHeader('x-elastic-product', 'Elasticsearch');
  try {
    await admitRequest(context, INGEST.call, INGEST.declared);
    // The index may precede `_bulk`, and older clients add a type after it.
    if (segments.at(-1) === '_bulk' && segments.length <= 3) return await serveBulk(exchange, target);
    const body = handshakeResponse(method, segments.join('/'));
    if (body === undefined)
      throw new MendlogError(
        'NOT_FOUND',
        "only Elasticsearch's bulk API is supported; send documents to /elasticsearch/_bulk",
      );
    sendJson(response, 200, body);
  } catch (thrown) {
    refuse(request, response, thrown, sendError);
  }
}

async function serveBulk(exchange: Exchange, { method, segments, ...target }: Target): Promise<void> {
  const query = withoutRepeats(target.query);
  const { response, context, intake } = exchange;
  if (method !== 'POST' && method !== 'PUT')
    throw new MendlogError('METHOD_NOT_ALLOWED', '_bulk takes POST, PUT', {
      details: { allow: 'POST, PUT' },
    });
  const condition = ['ifAbsent', 'ifVersion', 'ifHead'].find((name) => name in query);
  if (condition !== undefined) throw unsupportedCondition(condition);
  const [index] = segments.slice(0, -1);
  const startMs = context.clock.now();
  let write = new BulkWrite([]);
  try {
    await ingestBody(exchange, {
      consistency: valid(BulkQuery, query).consistency,
      async decode(body, account) {
        const items = await parseBulk(asText(body), { index, account, nextSlice: intake.nextSlice });
        // The response can be larger than the request, and must not be dropped once records are stored.
        const responseBytes = responseBytesOf(items);
        context.responses?.expectRoom(responseBytes);
        context.responses?.charge(responseBytes);
        write = new BulkWrite(items);
        return write.source;
      },
    });
  } catch (thrown) {
    // From the first append on, failures are reported per item, so that a retry repeats no stored document.
    if (!write.hasStarted) throw thrown;
  }
  const outcomes = write.outcomes();
  const errors = outcomes.flatMap(({ error }) =>
    error === undefined || isTemporary(error) ? [] : error.message,
  );
  logRejected(exchange, '/elasticsearch/_bulk', { rejected: errors.length, errors });
  sendOutcomes(response, outcomes, context.clock.now() - startMs);
}
