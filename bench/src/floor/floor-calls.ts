/** The protocol of the bare program. The first byte of a message names its call, and the response repeats the message. */
import { once } from 'node:events';
import { WebSocket } from 'ws';

export const FLOOR_CALLS = ['echo', 'flush', 'get', 'repair', 'append'] as const;
export type FloorCall = (typeof FLOOR_CALLS)[number];

const MESSAGE_BYTES = 300;

export async function dialFloor(url: string): Promise<(call: FloorCall) => Promise<void>> {
  const waiting: (() => void)[] = [];
  const socket = new WebSocket(url).on('message', () => waiting.shift()?.());
  await once(socket, 'open');
  return (call) =>
    new Promise((resolve) => {
      waiting.push(resolve);
      socket.send(Buffer.allocUnsafe(MESSAGE_BYTES).fill(FLOOR_CALLS.indexOf(call)));
    });
}
