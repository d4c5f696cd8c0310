/** The code that renders metrics. The first scrape loads it, because prom-client is slow to load. */
import { lazyModule } from '@mendlog/transport/file-descriptors';
import { preloadLibrary } from '../../common/preload-library.js';

export const loadMetricsPage = lazyModule(() => {
  preloadLibrary('prom-client');
  return import('./metrics-page.js');
});
