/** The benchmarks measure the package that a checkout has built, as its users would run it. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

export const THIS_CHECKOUT = resolve(import.meta.dirname, '../../..');
export const NODE_PROCESS = resolve(import.meta.dirname, 'node-process.ts');
export const PACKAGE_ENTRY = 'dist/index.js';

export type Mendlog = typeof import('@mendlog/client') & typeof import('@mendlog/node');

export function importMendlog(checkout = THIS_CHECKOUT): Promise<Mendlog> {
  return import(pathToFileURL(resolve(checkout, PACKAGE_ENTRY)).href);
}

/** Like importMendlog(), and sets the V8 flags that the checkout's own commands set. */
export async function importServer(checkout?: string): Promise<Mendlog> {
  const mendlog = await importMendlog(checkout);
  // The previous release has only letHeapGrow().
  (mendlog.tuneV8 ?? mendlog.letHeapGrow)();
  return mendlog;
}

/** A checkout to measure, and the directory for the CPU profiles of its nodes. */
export interface Build {
  readonly checkout: string;
  readonly profiles?: string | undefined;
}

/** The builds by their column headings: this one, which alone is profiled, and the one of `--beside` if any. */
export function checkoutsWith(beside: string | undefined, profiles?: string): Map<string, Build> {
  const builds = new Map<string, Build>([['this checkout', { checkout: THIS_CHECKOUT, profiles }]]);
  return beside === undefined ? builds : builds.set('the other', { checkout: beside });
}
