/** The HTTP side of each log protocol: its path, media types and responses. */

import type { ServerResponse } from 'node:http';
import { ERROR_CODES, type ErrorShape, MendlogError } from '@mendlog/core';
import type { WriteLevel as Level } from '@mendlog/core/quorum';
import { z } from 'zod';
import { asText } from '../../api/http/log-body.ts';
import { unsupported } from '../../api/http/request-body.ts';
import { sendJson } from '../../api/http/rest-responses.ts';
import type { BodyFormat } from '../../api/http/routes.ts';
import type { BodyAccount } from '../../api/overload/body-budget.ts';
import { PartitionId, WriteLevel } from '../../protocol/schemas.ts';
import { DEFAULT_PARTITION, type EventSource } from './events.ts';
import { loadProtobuf } from './lazy-modules.ts';
import { lokiJsonEvents } from './loki-json.ts';
import { otlpJsonEvents } from './otlp-json.ts';
import { plainEvents } from './plain-events.ts';
import { IngestReport } from './store-events.ts';

export const PARTITION_HEADER = 'x-mendlog-partition';
const JSON_TYPE = 'application/json';
const PROTOBUF_TYPE = 'application/x-protobuf';
export const PROTOBUF_CONTENT = { [PROTOBUF_TYPE]: {} };

interface DecodeOptions {
  /** The media type of the request. */
  readonly type: string;
  /** The target partition, if the request names one in its path or its `x-mendlog-partition` header. */
  readonly partition: string | undefined;
  readonly account: BodyAccount;
}

export interface IngestProtocol extends Omit<BodyFormat, 'serve'> {
  readonly path: string;
  readonly summary: string;
  /** The path and query parameters. */
  readonly input: z.ZodType<{ partitionId?: string; consistency?: Level | undefined }>;
  /** The schema of the JSON response. */
  readonly output: z.ZodType;
  /** A content encoding that `decode` handles. */
  readonly ownEncoding?: string;
  decode(body: Buffer, options: DecodeOptions): Promise<EventSource>;
  sendReport(response: ServerResponse, report: IngestReport, type: string): void | Promise<void>;
}

const Query = z.strictObject({ consistency: WriteLevel.optional() });
const ENVELOPE_CONTENT = { [JSON_TYPE]: { schema: { type: 'object' } }, ...PROTOBUF_CONTENT };

const plain: IngestProtocol = {
  path: '/api/ingest/:partitionId',
  summary: 'Append one record per event: lines, NDJSON, or a JSON object or array',
  input: Query.extend({ partitionId: PartitionId }),
  output: IngestReport,
  content: { 'text/plain': {}, 'application/x-ndjson': {}, [JSON_TYPE]: {} },
  decode: async (body, { type, partition = DEFAULT_PARTITION }) => plainEvents(asText(body), partition, type),
  sendReport: (response, report) => sendJson(response, 200, report),
};

const otlp: IngestProtocol = {
  path: '/v1/logs',
  summary: 'Append OpenTelemetry log records (OTLP/HTTP)',
  input: Query,
  output: z.object({
    partialSuccess: z.object({ rejectedLogRecords: z.string(), errorMessage: z.string() }).optional(),
  }),
  content: ENVELOPE_CONTENT,
  isBodyRequired: true,
  async decode(body, { type, partition }) {
    if (type === PROTOBUF_TYPE) return (await loadProtobuf()).otlpProtobufEvents(body, partition);
    if (type === JSON_TYPE) return otlpJsonEvents(asText(body), partition);
    throw unsupported(`the content type must be ${PROTOBUF_TYPE} or ${JSON_TYPE}`);
  },
  async sendReport(response, { rejected, errors = [], warnings = [] }, type) {
    const partialSuccess = {
      rejectedLogRecords: String(rejected),
      errorMessage: [...errors, ...warnings].join('; '),
    };
    const result = rejected + warnings.length === 0 ? {} : { partialSuccess };
    if (type === JSON_TYPE) sendJson(response, 200, result);
    else sendProtobuf(response, 200, (await loadProtobuf()).encode('ExportResponse', result));
  },
  async sendError(type) {
    if (type === JSON_TYPE)
      return (response, error) => sendJson(response, otlpStatusOf(error), rpcStatusOf(error));
    const { encode } = await loadProtobuf();
    return (response, error) =>
      sendProtobuf(response, otlpStatusOf(error), encode('Status', rpcStatusOf(error)));
  },
};

const loki: IngestProtocol = {
  path: '/loki/api/v1/push',
  summary: 'Append log entries in the format of the Loki push API',
  input: Query,
  output: IngestReport,
  content: ENVELOPE_CONTENT,
  isBodyRequired: true,
  hasEmptyResponse: true,
  ownEncoding: 'snappy',
  async decode(body, { type, partition, account }) {
    if (type === JSON_TYPE) return lokiJsonEvents(asText(body), partition);
    if (type !== PROTOBUF_TYPE && type !== '')
      throw unsupported(`the content type must be ${PROTOBUF_TYPE} or ${JSON_TYPE}`);
    const { lokiProtobufEvents, uncompress } = await loadProtobuf();
    return lokiProtobufEvents(await uncompress(body, account), partition);
  },
  sendReport(response, report) {
    const { records, rejected, errors = [] } = report;
    // A sender reads only the status. Like Loki, keep the valid entries, and fail in a way that is not retried.
    if (rejected > 0)
      throw new MendlogError(
        'BAD_REQUEST',
        `${rejected} entries were rejected, and the others stored: ${errors.join('; ')}`,
        { details: { records, rejected } },
      );
    if (report.warnings === undefined) response.writeHead(204).end();
    else sendJson(response, 200, report);
  },
};

export const INGEST_PROTOCOLS: readonly IngestProtocol[] = [plain, otlp, loki];

/**
 * Returns the HTTP status of an error for OTLP. Retryable errors become 429 or 503, because exporters retry only after
 * 429, 502, 503 and 504, and drop the batch after any other status.
 */
function otlpStatusOf({ code }: ErrorShape): number {
  const { httpStatus, retryable } = ERROR_CODES[code];
  return retryable && httpStatus !== 429 ? 503 : httpStatus;
}

function rpcStatusOf({ code, message }: ErrorShape): { message: string } {
  return { message: `${code}: ${message}` };
}

function sendProtobuf(response: ServerResponse, status: number, body: Uint8Array): void {
  response.writeHead(status, { 'content-type': PROTOBUF_TYPE, 'content-length': body.length }).end(body);
}
