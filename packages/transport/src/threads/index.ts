/** Calls between the threads of one process. */
export { HelperThread } from './helper-thread.js';
export { ThreadCalls } from './thread-calls.js';
