/** The entry point of the thread that builds packs. */
import { parentPort } from 'node:worker_threads';
import { ThreadCalls } from '../../common/thread-calls.js';
import { compressBlocks } from '../engine/encoding/brotli-encoding.js';
import { runPackJob } from './pack-job.js';

if (parentPort !== null) new ThreadCalls(parentPort, { runPackJob, compressBlocks });
