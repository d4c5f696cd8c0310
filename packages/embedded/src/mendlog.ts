/** The main entry of the `mendlog` package: all that client and node export, with a node that has `client()`. */

// Imported first, so that an application which has bundled the node fails with the explanatory error of wasm-file.ts.
import '@mendlog/merkle';

export * from '@mendlog/client';
export * from '@mendlog/node';
export { createNode, type MendlogNode } from './index.js';
