// A real nginx on loopback, with one `location` block.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';

export async function startNginx(location: string): Promise<{ readonly url: string } & AsyncDisposable> {
  const folder = temporaryFolder();
  const port = await freeBasePort();
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFileSync(
    join(folder.path, 'nginx.conf'),
    `daemon off; master_process off; pid pid; events {}
    http { access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${port}; ${location} } }`,
  );
  const child = spawn('/usr/sbin/nginx', ['-p', folder.path, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: 'inherit',
  });
  await once(child, 'spawn');
  const ended = once(child, 'close');
  const url = `http://127.0.0.1:${port}`;
  await eventually('nginx to listen', () => fetch(url, { method: 'OPTIONS' }), Boolean);
  return {
    url,
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
      folder[Symbol.dispose]();
    },
  };
}
