/** `mendlog downgrade`: converts the data directory of a stopped node to the previous store format. */

import { downgradeStore } from '@mendlog/storage';
import { type FolderOptions, storeOptionsOf } from './stopped-node.js';

export async function runDowngrade(
  options: FolderOptions & { readonly format?: '8' | '10' },
): Promise<number> {
  const store = storeOptionsOf(options);
  const format = await downgradeStore({
    ...store,
    format: options.format && (options.format === '8' ? 8 : 10),
  });
  process.stdout.write(`${store.dataDir} has store format ${format}: the previous release can open it\n`);
  return 0;
}
