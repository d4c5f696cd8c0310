// Forks store-process.mjs, a process with its own store that a test can send writes to and kill.
import { type ChildProcess, fork } from 'node:child_process';
import { secret } from '@mendlog/test-support/test-store';

export function forkStore(dataDir: string): ChildProcess {
  return fork(new URL('./store-process.mjs', import.meta.url), [dataDir, new TextDecoder().decode(secret)], {
    serialization: 'advanced',
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
}
