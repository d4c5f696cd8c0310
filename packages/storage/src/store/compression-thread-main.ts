/** The entry point of the thread that compresses blocks. */
import { parentPort } from 'node:worker_threads';
import { ThreadCalls } from '@mendlog/transport/threads';
import { compressBlocks } from '../engine/blocks/compress-blocks.ts';

if (parentPort !== null) new ThreadCalls(parentPort, { compressBlocks });
