/**
 * Re-exports all code that needs protobufjs. It is loaded as one module, so the response encoder is always available
 * for a request that was decoded.
 */
export { lokiProtobufEvents, uncompress } from './loki-protobuf.ts';
export { otlpProtobufEvents } from './otlp-protobuf.ts';
export { encode } from './protobuf.ts';
