/** The protobuf decoders, whose libraries are slow to load. The first request that needs one loads them. */
import { lazyModule } from '@mendlog/transport/file-descriptors';
import { preloadLibrary } from '../../common/preload-library.ts';

export const loadProtobuf = lazyModule(async () => {
  preloadLibrary('protobufjs');
  const { encode, lokiProtobufEvents, otlpProtobufEvents, uncompress } = await import(
    './protobuf-formats.ts'
  );
  return { encode, lokiProtobufEvents, otlpProtobufEvents, uncompress };
});
