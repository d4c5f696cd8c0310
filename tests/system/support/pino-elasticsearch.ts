import { createRequire } from 'node:module';
import type { DestinationStream, Options } from 'pino-elasticsearch';

// Its types declare a default export that the module does not have.
export const pinoElasticsearch: (options: Options) => DestinationStream = createRequire(import.meta.url)(
  'pino-elasticsearch',
);
