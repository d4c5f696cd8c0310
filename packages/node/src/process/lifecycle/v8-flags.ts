import { setFlagsFromString } from 'node:v8';
import { letHeapGrow } from './heap-growth.ts';

/**
 * Sets the V8 flags of `mendlog serve` and `mendlog gateway`: calls `letHeapGrow()`, keeps the objects of requests out of
 * the old generation, and optimizes code sooner. It affects the whole process, so neither `createNode()` nor
 * `createGateway()` calls it. Call it before them.
 */
export function tuneV8(): void {
  letHeapGrow();
  // Requests that wait for a commit survive a collection, so V8 would allocate parts of all later ones in the old
  // generation. Those parts then keep the rest of each finished request alive until a full collection.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Most of a node's functions run once for each commit, not for each record. TurboFan keeps its threshold: with 300, a
  // new node compiles three times as much, just when its load begins, and needs more memory.
  setFlagsFromString('--invocation-count-for-maglev=50');
}
