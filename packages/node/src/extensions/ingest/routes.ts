/** Ingest: the routes that take logs in a sender's own format, such as OTLP, Loki's or Elasticsearch's. */

import { WRITE_ERRORS } from '../../api/calls/records/procedures.ts';
import type { Route, Subtree } from '../../api/http/routes.ts';
import { PartitionId } from '../../protocol/schemas.ts';
import { serveElasticsearch } from './elasticsearch.ts';
import { sendError } from './elasticsearch-responses.ts';
import { INGEST_PROTOCOLS, PARTITION_HEADER, PROTOBUF_CONTENT } from './ingest-protocols.ts';
import { INGEST, serveIngest } from './ingest-request.ts';

/** OTLP reports an error as a `google.rpc.Status`, in the encoding of the request. */
const STATUS_CONTENT = {
  'application/json': { schema: { type: 'object', properties: { message: { type: 'string' } } } },
  ...PROTOBUF_CONTENT,
};

export const INGEST_ROUTES: readonly Route[] = INGEST_PROTOCOLS.map((protocol) => ({
  method: 'POST',
  path: protocol.path,
  ...INGEST,
  summary: protocol.summary,
  format: {
    ...protocol,
    serve: (exchange, input) => serveIngest(exchange, protocol, input),
    ...(protocol.sendError && { errorContent: STATUS_CONTENT }),
    ...(!protocol.path.includes(':') && { headers: { [PARTITION_HEADER]: PartitionId } }),
  },
  ...(protocol.sendError && { otherContent: PROTOBUF_CONTENT }),
  input: protocol.input,
  output: protocol.output,
  status: 200,
  errors: WRITE_ERRORS,
}));

export const ELASTICSEARCH_API: Subtree = {
  path: /^\/elasticsearch(?:\/|$)/,
  serve: serveElasticsearch,
  sendError,
};
