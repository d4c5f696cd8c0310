export { partitionKey, partitionTreeKey, TAG_KEY_CONTEXT, TREE_KEY_CONTEXT } from './keys.js';
export { type LoadKernelOptions, loadKernel, loadMatcher } from './load-kernel.js';
