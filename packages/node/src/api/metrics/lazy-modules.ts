/** The metrics of Node.js. The first scrape loads them, because prom-client is slow to load. */
import { lazyModule } from '@mendlog/transport/file-descriptors';
import { preloadLibrary } from '../../common/preload-library.ts';

export const loadNodejsMetrics = lazyModule(() => {
  preloadLibrary('prom-client');
  return import('./nodejs-metrics.ts');
});
