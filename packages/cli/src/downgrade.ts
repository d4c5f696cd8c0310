/** `mendlog downgrade`: converts the data directory of a stopped node to the previous store format. */

import { downgradeStore } from '@mendlog/node/storage';
import { type FolderOptions, storeOptionsOf } from './stopped-node.js';

export async function runDowngrade(options: FolderOptions): Promise<number> {
  const store = storeOptionsOf(options);
  await downgradeStore(store);
  process.stdout.write(`${store.dataDir} has store format 8: the previous release can open it\n`);
  return 0;
}
