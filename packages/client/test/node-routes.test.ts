import { expect, test } from 'vitest';
import { routeTo } from '../src/connections/node-routes.ts';

test('routes: an address that leads to another node is no route, since that node would reject the cursor', () => {
  const connection = { url: 'http://a', isOpen: true, isResponsive: true, node: 'b' };
  const route = routeTo({ relays: [] } as never, { id: 'a', connection } as never);
  expect([route.isOpen(), route.isResponsive()]).toEqual([false, false]);
  expect(route.calls).toThrow('leads to b instead of a');
  connection.node = 'a';
  expect([route.isOpen(), route.isResponsive()]).toEqual([true, true]);
});
