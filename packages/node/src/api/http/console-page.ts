/**
 * Serves the web console (built from packages/console) at `/` to requests that accept HTML. The console uses
 * only the public API. Its URLs are relative, so it works under any path prefix.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { CONSOLE_FILES } from '../../common/console-files.ts';

interface Asset {
  readonly type: string;
  readonly gzip: Buffer;
  readonly etag: string;
}

/**
 * The console's Content Security Policy. It is defense in depth: the console renders stored data as text, and the
 * policy would block any script in that data.
 */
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

/** The console's files by path. Each is loaded on its first request. */
const cache = new Map<string, Asset>();

/** Returns true if the request was for a console file and has been served. */
export function serveConsole(request: IncomingMessage, response: ServerResponse): boolean {
  const { method, headers } = request;
  if ((method !== 'GET' && method !== 'HEAD') || request.url?.startsWith('/api/')) return false;
  const path = (request.url ?? '/').replace(/[?#].*$/s, '');
  const file = Object.hasOwn(CONSOLE_FILES, path) ? CONSOLE_FILES[path] : undefined;
  if (file === undefined) return false;
  // Clients that do not accept HTML still get NOT_FOUND for /.
  if (path === '/' && !(headers.accept ?? '').includes('text/html')) return false;
  const asset = loadAsset(path, file);
  if (asset === undefined) return false;
  const { type, gzip, etag } = asset;
  response.setHeader('etag', etag);
  response.setHeader('cache-control', 'no-cache');
  response.setHeader('content-security-policy', POLICY);
  response.setHeader('x-content-type-options', 'nosniff');
  response.setHeader('referrer-policy', 'no-referrer');
  if (headers['if-none-match'] === etag) {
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

/**
 * Loads, compresses and caches a console file. Returns undefined if the file is unreadable, as in a bundled app. The
 * node then runs without a console.
 */
function loadAsset(path: string, { url, type }: { url: URL; type: string }): Asset | undefined {
  let asset = cache.get(path);
  if (asset === undefined) {
    let bytes: Buffer;
    try {
      bytes = readFileSync(fileURLToPath(url));
    } catch {
      return undefined;
    }
    const etag = `"${createHash('sha256').update(bytes).digest('hex').slice(0, 16)}"`;
    asset = { type, gzip: gzipSync(bytes, { level: 9 }), etag };
    cache.set(path, asset);
  }
  return asset;
}
