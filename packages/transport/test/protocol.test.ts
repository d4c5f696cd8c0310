// Protocol version negotiation between different releases.

import { soon } from '@mendlog/test-support/eventually';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { TestServer } from './test-server.ts';

const OLD = ['mendlog.25'];
const NEXT = ['mendlog.26', 'mendlog.25'];
const LATER = ['mendlog.27', 'mendlog.26'];

test.each([
  { client: OLD, server: OLD, chosen: 'mendlog.25' },
  { client: OLD, server: NEXT, chosen: 'mendlog.25' },
  { client: NEXT, server: OLD, chosen: 'mendlog.25' },
  { client: NEXT, server: NEXT, chosen: 'mendlog.26' },
  { client: LATER, server: NEXT, chosen: 'mendlog.26' },
  { client: [...NEXT].reverse(), server: NEXT, chosen: 'mendlog.26' },
])(
  'protocol: the highest common version is chosen (client $client, server $server)',
  async ({ client, server: protocols, chosen }) => {
    await using server = await TestServer.start({ protocols });
    const connection = await server.connectOpen({ protocols: client });
    expect(await connection.call.echo.query('hello')).toBe('hello');
    const socket = new WebSocket(server.url.replace('http', 'ws'), client);
    await soon('the handshake', () => socket.readyState === socket.OPEN);
    expect(socket.protocol).toBe(chosen);
    socket.terminate();
  },
);

test('protocol: without a common version, the error lists those that the server supports', async () => {
  await using server = await TestServer.start({ protocols: LATER });
  const connection = server.connect({ protocols: OLD });
  await soon('the refusal', () => connection.refusal !== undefined);
  expect(connection.refusal).toMatchObject({
    code: 'UNREACHABLE',
    message: expect.stringContaining('this endpoint supports mendlog.27, mendlog.26'),
  });
  expect(server.logged).toMatchObject([{ reason: 'wrong-protocol' }]);
});
