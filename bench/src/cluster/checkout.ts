/**
 * Where a built checkout keeps the programs that a cluster runs. These paths and their arguments must stay the
 * same, because a comparison starts them in checkouts of other commits.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

export const THIS_CHECKOUT = resolve(import.meta.dirname, '../../..');
export const NODE_PROCESS = 'bench/dist/cluster/node-process.js';
export const GATEWAY_PROCESS = 'bench/dist/cluster/gateway-process.js';
export const WRITER_PROCESS = 'bench/dist/cluster/writer-process.js';

export function importClient(checkout: string): Promise<typeof import('@mendlog/client')> {
  return import(pathToFileURL(resolve(checkout, 'packages/client/dist/index.js')).href);
}

/** The checkouts to measure by their column headings: this one, and the one of `--beside` if any. */
export function checkoutsWith(beside: string | undefined): Map<string, string> {
  const checkouts = new Map([['this checkout', THIS_CHECKOUT]]);
  return beside === undefined ? checkouts : checkouts.set('the other', beside);
}
