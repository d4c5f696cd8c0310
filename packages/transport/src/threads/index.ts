/** Calls between the threads of one process. */
export { HelperThread } from './helper-thread.ts';
export { ThreadCalls } from './thread-calls.ts';
