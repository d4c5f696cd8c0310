/** Everything that needs protobufjs. It loads as one, so a request that was decoded can always be answered. */
export { lokiProtobufEvents, uncompress } from './loki-protobuf.js';
export { otlpProtobufEvents } from './otlp-protobuf.js';
export { encode } from './protobuf.js';
