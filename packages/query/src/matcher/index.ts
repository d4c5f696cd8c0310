/** The matcher: crates/search behind a typed interface. It needs Node.js. */

export { loadWasmSearch } from '../wasm-matcher.js';
export { matcherOf, type Search } from './matcher.js';
