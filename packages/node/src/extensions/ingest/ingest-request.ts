/** Serves a request to one of the routes that take logs in a sender's own format. */

import { BALLOTS_NAMES, expectNotBallots } from '@mendlog/core/extensions';
import type { WriteLevel } from '@mendlog/core/quorum';
import { z } from 'zod';
import { admitRequest, handleAdmitted } from '../../api/calls/call-pipeline.ts';
import { valid } from '../../api/calls/error-shape.ts';
import { withIdempotencyHeader } from '../../api/http/call-context.ts';
import { type Exchange, readLogBody, withBodyAccount } from '../../api/http/log-body.ts';
import { mediaTypeOf } from '../../api/http/request-body.ts';
import { refuse } from '../../api/http/rest-responses.ts';
import type { Route } from '../../api/http/routes.ts';
import type { BodyAccount } from '../../api/overload/body-budget.ts';
import { policyOf } from '../../protocol/call-policy.ts';
import { PartitionId } from '../../protocol/schemas.ts';
import type { EventSource } from './events.ts';
import { type IngestProtocol, PARTITION_HEADER } from './ingest-protocols.ts';
import { INGEST_LIMITS } from './limits.ts';
import { logRejected } from './rejection-log.ts';
import { type IngestInput, IngestReport } from './store-events.ts';

/**
 * Bodies up to this size are decoded at once, without waiting for an event-loop iteration of their own, so that those
 * that arrive together share a group commit.
 */
const SMALL_BODY_BYTES = 16 * 1024;
/** The call behind all log ingest routes. It accepts any input, because each log format has a parser of its own. */
export const INGEST: Pick<Route, 'call' | 'declared' | 'refusedPartitions'> = {
  call: 'records.ingest',
  refusedPartitions: [BALLOTS_NAMES],
  declared: {
    ...policyOf('mutation', { needs: 'append', route: 'local', scope: 'custom' }),
    takesIdempotencyKey: true,
    input: z.custom(),
  },
};

const Headers = z.object({ [PARTITION_HEADER]: PartitionId.optional() });

/**
 * Serves an ingest request in the given protocol. `input` holds the path and query parameters. Always sends a response,
 * and never throws.
 */
export async function serveIngest(
  exchange: Exchange,
  protocol: IngestProtocol,
  input: unknown,
): Promise<void> {
  const { request, response, context } = exchange;
  const type = mediaTypeOf(request);
  try {
    await admitRequest(context, INGEST.call, INGEST.declared);
    const { partitionId, consistency } = valid(protocol.input, input);
    const partition = partitionId ?? valid(Headers, request.headers)[PARTITION_HEADER];
    if (partition !== undefined) expectNotBallots(partition);
    const report = await ingestBody(exchange, {
      consistency,
      ownEncoding: protocol.ownEncoding,
      decode: (body, account) => protocol.decode(body, { type, partition, account }),
    });
    logRejected(exchange, protocol.path, report);
    await protocol.sendReport(response, report, type);
  } catch (thrown) {
    // If the protocol's encoder cannot be loaded, the error is sent as JSON.
    refuse(request, response, thrown, await protocol.sendError?.(type).catch(() => undefined));
  }
}

interface BodyOptions {
  readonly consistency: WriteLevel | undefined;
  readonly ownEncoding?: string | undefined;
  readonly decode: (body: Buffer, account: BodyAccount) => Promise<EventSource>;
}

/** Reads, decodes and stores the body of a request that has been admitted. */
export async function ingestBody(
  exchange: Exchange,
  { consistency, ownEncoding, decode }: BodyOptions,
): Promise<IngestReport> {
  const { request, intake } = exchange;
  const context = withIdempotencyHeader(exchange.context, request);
  const { call, declared } = INGEST;
  const result = await withBodyAccount(exchange, (account) => {
    const readInput = async (): Promise<IngestInput> => {
      const bytes = await readLogBody(exchange, {
        bytesMax: INGEST_LIMITS.bodyBytesMax,
        account,
        ownEncoding,
      });
      const { nextSlice } = intake;
      if (bytes.length > SMALL_BODY_BYTES) await nextSlice();
      const source = await decode(bytes, account);
      const onDecoded = (recordBytes: number) => intake.charge(context, recordBytes - bytes.length);
      return { consistency, bytes, body: { ...source, account, nextSlice, onDecoded } };
    };
    // Pass 0 bytes to admission control, because the body's account already bounds its memory. A Content-Length that is
    // declared but not yet sent must not take capacity from other calls.
    return handleAdmitted({ ...context, bytes: 0 }, { path: call, input: undefined, readInput }, declared);
  });
  return IngestReport.parse(result);
}
