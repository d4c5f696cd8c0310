/**
 * The console: a page for people, at `/` for whoever asks for HTML. It comes from packages/console, built, and asks for
 * nothing that other clients could not ask for. Its addresses are relative, so that it works below any path.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';

interface Sent {
  readonly type: string;
  readonly gzip: Buffer;
  readonly tag: string;
}

const FILES: Readonly<Record<string, { readonly url: URL; readonly type: string }>> = {
  '/': { url: new URL('../../page/index.html', import.meta.url), type: 'text/html; charset=utf-8' },
  '/console/app.js': {
    url: new URL('../../page/console/app.js', import.meta.url),
    type: 'text/javascript; charset=utf-8',
  },
  '/console/app.css': {
    url: new URL('../../page/console/app.css', import.meta.url),
    type: 'text/css; charset=utf-8',
  },
  '/console/icon.svg': {
    url: new URL('../../page/console/icon.svg', import.meta.url),
    type: 'image/svg+xml',
  },
};

/** What is stored is text to the page, and could not run if it were not. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

/** Read when somebody first asks. */
const read = new Map<string, Sent>();

/** Whether the request was for the page, which has been sent then. */
export function serveConsole(request: IncomingMessage, response: ServerResponse): boolean {
  const { method, headers } = request;
  const path = (request.url ?? '/').replace(/[?#].*$/s, '');
  const file = Object.hasOwn(FILES, path) ? FILES[path] : undefined;
  if (file === undefined || (method !== 'GET' && method !== 'HEAD')) return false;
  // Programs that ask for / are told as before that there is nothing.
  if (path === '/' && !(headers.accept ?? '').includes('text/html')) return false;
  const sent = sentFor(path, file);
  if (sent === undefined) return false;
  const { type, gzip, tag } = sent;
  response.setHeader('etag', tag);
  response.setHeader('cache-control', 'no-cache');
  response.setHeader('content-security-policy', POLICY);
  response.setHeader('x-content-type-options', 'nosniff');
  response.setHeader('referrer-policy', 'no-referrer');
  if (headers['if-none-match'] === tag) {
    response.writeHead(304).end();
    return true;
  }
  response.writeHead(200, {
    'content-type': type,
    'content-encoding': 'gzip',
    'content-length': gzip.length,
  });
  response.end(gzip);
  return true;
}

/** Undefined where the file cannot be read, as where an app is bundled into one: it has no console then, and serves on. */
function sentFor(path: string, { url, type }: { url: URL; type: string }): Sent | undefined {
  let sent = read.get(path);
  if (sent === undefined) {
    let bytes: Buffer;
    try {
      bytes = readFileSync(fileURLToPath(url));
    } catch {
      return undefined;
    }
    const tag = `"${createHash('sha256').update(bytes).digest('hex').slice(0, 16)}"`;
    sent = { type, gzip: gzipSync(bytes, { level: 9 }), tag };
    read.set(path, sent);
  }
  return sent;
}
