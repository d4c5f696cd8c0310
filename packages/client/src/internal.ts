/** For the simulator. Not a public API. */
export { createClientOn } from './client.js';
