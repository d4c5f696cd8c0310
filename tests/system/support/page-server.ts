// Serves this checkout to a browser: TypeScript without its types, and bare imports mapped as the
// `browser` condition of each package's exports says.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { stripTypeScriptTypes } from 'node:module';
import { join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { listenLocally } from '@mendlog/test-support/listen';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const MEDIA_TYPES: Readonly<Record<string, string>> = {
  js: 'text/javascript',
  wasm: 'application/wasm',
  json: 'application/json',
};

interface Manifest {
  readonly exports: Readonly<Record<string, string | { browser: string }>>;
}

export interface PageServer extends AsyncDisposable {
  readonly url: string;
  /** The requested paths. */
  readonly paths: readonly string[];
}

/** `GET /?page=PATH` is a page that runs the module at PATH. */
export async function startPageServer(): Promise<PageServer> {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    const url = new URL(request.url ?? '/', 'http://localhost');
    paths.push(url.pathname);
    const page = url.searchParams.get('page');
    if (page !== null) send(response, 'text/html', htmlOf(page));
    else sendFile(response, url.pathname);
  });
  return {
    url: `${await listenLocally(server)}/`,
    paths,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}

function htmlOf(page: string): string {
  const imports = {
    ...Object.fromEntries(['core', 'merkle'].map((name) => [`@mendlog/${name}`, entryOf(name)])),
    'lru-cache': '/packages/core/node_modules/lru-cache/dist/esm/browser/index.js',
    'fastest-levenshtein': '/packages/core/node_modules/fastest-levenshtein/esm/mod.js',
  };
  return `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">
    <script type="importmap">${JSON.stringify({ imports })}</script>
    <script type="module" src="${page}"></script>`;
}

function entryOf(name: string): string {
  const manifest: Manifest = JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'));
  const entry = manifest.exports['.'];
  if (entry === undefined) throw new Error(`@mendlog/${name} exports nothing`);
  return `/packages/${name}/${normalize(typeof entry === 'string' ? entry : entry.browser)}`;
}

function sendFile(response: ServerResponse, path: string): void {
  if (path === '/vectors.json') {
    send(response, 'application/json', JSON.stringify(vectorFiles()));
    return;
  }
  const file = join(root, normalize(path));
  if (!existsSync(file)) response.writeHead(404).end();
  else if (file.endsWith('.ts'))
    send(response, 'text/javascript', stripTypeScriptTypes(readFileSync(file, 'utf8')));
  else send(response, MEDIA_TYPES[file.split('.').at(-1) ?? ''] ?? 'text/plain', readFileSync(file));
}

/** The text of each file of vectors, by call. */
function vectorFiles(): Record<string, string> {
  const folder = join(root, 'crates/merkle/vectors');
  return Object.fromEntries(
    readdirSync(folder).map((name) => [
      name.replace(/\.json$/, ''),
      readFileSync(join(folder, name), 'utf8'),
    ]),
  );
}

function send(response: ServerResponse, mediaType: string, body: string | Uint8Array): void {
  response.writeHead(200, { 'content-type': mediaType, 'cache-control': 'no-store' }).end(body);
}
