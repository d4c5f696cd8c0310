export { partitionKey, partitionTreeKey, TAG_KEY_CONTEXT, TREE_KEY_CONTEXT } from './keys.js';
export { type LoadKernelOptions, loadCrc32, loadKernel, loadMatcher } from './load-kernel.js';
