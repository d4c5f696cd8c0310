/** Serves a request to one of the routes that take logs in a sender's own format. */

import { z } from 'zod';
import { admitRequest, handleAdmitted } from '../calls/call-pipeline.js';
import { badInput } from '../calls/error-shape.js';
import { INGEST_LIMITS } from '../ingest/limits.js';
import { type IngestInput, IngestReport } from '../ingest/store-events.js';
import { PartitionId } from '../replication/protocol/schemas.js';
import { type IngestProtocol, PARTITION_HEADER } from './ingest-protocols.js';
import { type Exchange, readLogBody, withBodyAccount } from './log-body.js';
import { mediaTypeOf } from './request-body.js';
import { refuse } from './rest-responses.js';
import type { Route } from './routes.js';

/** Smaller bodies start at once, so that those of one iteration share a commit. */
const SMALL_BODY_BYTES = 16 * 1024;
const Headers = z.object({ [PARTITION_HEADER]: PartitionId.optional() });

/** `input` holds the path and query parameters. Responds to any request and never throws. */
export async function serveIngest(
  exchange: Exchange,
  { call, declared }: Route,
  { protocol, input }: { readonly protocol: IngestProtocol; readonly input: unknown },
): Promise<void> {
  const { request, response, context, intake } = exchange;
  const type = mediaTypeOf(request);
  try {
    await admitRequest(context, call, declared);
    const { partitionId, consistency } = valid(protocol.input, input);
    const partition = partitionId ?? valid(Headers, request.headers)[PARTITION_HEADER];
    const result = await withBodyAccount(exchange, (account) => {
      const readInput = async (): Promise<IngestInput> => {
        const { ownEncoding } = protocol;
        const bytes = await readLogBody(exchange, {
          bytesMax: INGEST_LIMITS.bodyBytesMax,
          account,
          ownEncoding,
        });
        const { nextSlice } = intake;
        if (bytes.length > SMALL_BODY_BYTES) await nextSlice();
        const source = await protocol.decode(bytes, { type, partition, account });
        const onDecoded = (recordBytes: number) => intake.charge(context, recordBytes - bytes.length);
        return { consistency, body: { ...source, account, nextSlice, onDecoded } };
      };
      // The account bounds the bytes. A length that is only declared must not take capacity from other calls.
      return handleAdmitted({ ...context, bytes: 0 }, { path: call, input: undefined, readInput }, declared);
    });
    const report = IngestReport.parse(result);
    intake.rejections.note(report, { route: protocol.path, address: context.address });
    await protocol.sendReport(response, report, type);
  } catch (thrown) {
    refuse(request, response, thrown, await protocol.sendError?.(type));
  }
}

function valid<Output>(schema: z.ZodType<Output>, input: unknown): Output {
  const result = schema.safeParse(input);
  if (result.success) return result.data;
  throw badInput(result.error);
}
