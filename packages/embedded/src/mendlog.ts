/** The main entry of the `mendlog` package: all that client and node export, with a node that has `client()`. */

// This must be the first import.
import './bundle-check.ts';

export * from '@mendlog/client';
export * from '@mendlog/node';
export { createNode, type MendlogNode } from './index.ts';
