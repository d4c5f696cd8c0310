/** Runs a node in this thread, on the production ports (LMDB, HTTP, WebSockets and the system clock). */

import { hostname } from 'node:os';
import { loadKernel } from '@mendlog/merkle';
import { loadMatcher } from '@mendlog/query/matcher';
import { fileThreads, threadPool } from '@mendlog/storage';
import { isStrictByEnvironment } from '@mendlog/transport/tasks';
import { systemNetwork } from '@mendlog/transport/websocket';
import type { ApiServer } from '../../api/http/server.ts';
import { scanThread } from '../../extensions/search/scan-thread.ts';
import { createApiServer } from '../all-calls.ts';
import type { NodeOptions } from '../config/node-options.ts';
import { NodeHealingHistory } from './node-history.ts';
import { type RunningNode, startNode } from './node-lifecycle.ts';
import { openNodeStore } from './node-store.ts';
import { sideFilesIn } from './side-files.ts';
import { startVerifiedTimesTask } from './verified-times-task.ts';

export function startSystemNode(options: NodeOptions): Promise<RunningNode<ApiServer>> {
  const openSideFile = sideFilesIn(options.dataDir);
  return startNode(options, {
    threadPool: {
      isFull: () => threadPool.isFull,
      mayDelayWrites: () =>
        threadPool.isFull && (options.dataDir === undefined || !fileThreads.isBusyWith(options.dataDir)),
      watch: (onChange) => threadPool.watch(onChange),
    },
    ...systemNetwork,
    isStrict: isStrictByEnvironment(),
    hostname: hostname(),
    kernel: loadKernel(),
    matcher: loadMatcher(),
    scanHelper: scanThread,
    openStorage: (context) => openNodeStore(options, context),
    openSideFile,
    openHistory: (context) => new NodeHealingHistory(openSideFile, context),
    startVerifiedTimesTask: (replica) => startVerifiedTimesTask(replica, openSideFile),
    createServer: createApiServer,
  });
}
