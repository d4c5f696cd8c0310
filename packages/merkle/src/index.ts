export { partitionKey, partitionTreeKey, TAG_KEY_CONTEXT, TREE_KEY_CONTEXT } from './keys.js';
export { type LoadKernelOptions, loadCrc32, loadKernel } from './load-kernel.js';
export { loadAddon } from './native-kernel.js';
export { instantiateWasm } from './wasm-kernel.js';
