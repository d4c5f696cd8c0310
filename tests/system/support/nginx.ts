// A real nginx on loopback, with one `location` block. With `listen` set to `ssl`, the block names its certificate too.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';

export async function startNginx(
  location: string,
  listen: '' | 'ssl' = '',
): Promise<{ readonly url: string } & AsyncDisposable> {
  const folder = temporaryFolder();
  const port = await freeBasePort();
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFileSync(
    join(folder.path, 'nginx.conf'),
    `daemon off; master_process off; pid pid; events {}
    http { access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${port} ${listen}; ${location} } }`,
  );
  const child = spawn('/usr/sbin/nginx', ['-p', folder.path, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: 'inherit',
  });
  await once(child, 'spawn');
  const ended = once(child, 'close');
  await eventually(
    'nginx to listen',
    () => fetch(`http://127.0.0.1:${port}`, { method: 'OPTIONS' }),
    Boolean,
  );
  return {
    url: `${listen ? 'https' : 'http'}://127.0.0.1:${port}`,
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
      folder[Symbol.dispose]();
    },
  };
}
