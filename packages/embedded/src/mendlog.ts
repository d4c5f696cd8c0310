/** The main entry of the `mendlog` package: all that client and node export, with a node that has `client()`. */

// First, so that an app's bundle which contains the node fails with the advice of wasm-file.ts.
import '@mendlog/merkle';

export * from '@mendlog/client';
export * from '@mendlog/node';
export { createNode, type MendlogNode } from './index.js';
