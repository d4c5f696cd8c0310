export { partitionKey, partitionTreeKey, TAG_KEY_CONTEXT, TREE_KEY_CONTEXT } from './keys.ts';
export { type LoadKernelOptions, loadCrc32, loadKernel } from './load-kernel.ts';
export { loadAddon } from './native-kernel.ts';
export { instantiateWasm } from './wasm-kernel.ts';
