/**
 * Forwards one direction of a connection through a LinkGate. The delays of successive chunks overlap, as on a
 * high-latency link.
 */
import type { Socket } from 'node:net';
import type { LinkGate } from './link-gate.ts';

/** Like a TCP window: with more than this in flight, the source is not read. */
const WINDOW_BYTES = 4 * 1024 ** 2;

/** Forwards data until the source ends. The close also passes through the gate. */
export async function forward(source: Socket, sink: Socket, gate: LinkGate): Promise<void> {
  let delivered = Promise.resolve();
  let bytesInFlight = 0;
  try {
    for await (const bytes of burstsOf(source, gate)) {
      const sentMs = await gate.transmit(bytes.length);
      bytesInFlight += bytes.length;
      delivered = delivered.then(async () => {
        await gate.pass(sentMs);
        await written(sink, bytes);
        bytesInFlight -= bytes.length;
      });
      // Avoid an unhandled rejection. The promise is awaited later, at the latest when the window is full.
      delivered.catch(() => {});
      if (!gate.isDelayed || bytesInFlight > WINDOW_BYTES) await delivered;
    }
    await Promise.all([delivered, gate.pass()]);
    sink.end();
  } catch {
    await Promise.allSettled([delivered, gate.pass()]);
    sink.destroy();
  }
}

async function* burstsOf(source: Socket, gate: LinkGate): AsyncGenerator<Uint8Array> {
  // Keep the socket open after its last read, because the other direction may still write to it.
  for await (const chunk of source.iterator({ destroyOnReturn: false }))
    for (let rest: Uint8Array = chunk; rest.length > 0;) {
      const burst = rest.subarray(0, gate.burstBytes);
      rest = rest.subarray(burst.length);
      yield burst;
    }
}

function written(sink: Socket, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    sink.write(bytes, (error) => (error ? reject(error) : resolve()));
  });
}
