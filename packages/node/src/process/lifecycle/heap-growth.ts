/**
 * Tunes V8 for a process that mainly runs a node. Records awaiting indexing outlive the young generation and
 * become old garbage. V8 runs a full collection whenever the heap grows by half, which for a heap of about 20
 * MB is once or twice a second under load. Letting it grow to four times the live size improves throughput
 * and tail latency, at a cost of about 40 MB.
 */
import { setFlagsFromString } from 'node:v8';

/**
 * Makes garbage collections less frequent, at the cost of more memory. It affects the whole process, so
 * `createNode()` does not call it. You can call it at any time.
 */
export function letHeapGrow(): void {
  setFlagsFromString('--heap-growing-percent=300');
}
