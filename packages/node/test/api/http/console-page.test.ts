// Requests for the console fall through to other handlers if its files are missing, as in an application that is
// bundled into one file.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { expect, test, vi } from 'vitest';
import { serveConsole } from '../../../src/api/http/console-page.ts';

vi.mock('node:fs', () => ({
  readFileSync() {
    throw Object.assign(new Error('no such file'), { code: 'ENOENT' });
  },
}));

test('console: if its files are missing, the request falls through to other handlers without an error', () => {
  const request = { method: 'GET', url: '/', headers: { accept: 'text/html' } } as unknown as IncomingMessage;
  expect(serveConsole(request, {} as ServerResponse)).toBe(false);
});
