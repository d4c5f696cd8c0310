/** The reader's side of tails and consumers. Clients use it, and so do nodes and gateways for their JSON subscribers. */

export type { LostRecord, TailGap } from '@mendlog/core';
export {
  AT_END,
  AT_START,
  atTime,
  type Cursor,
  comparePlaces,
  outlineOf,
  type Place,
  passedTo,
  placeAt,
  storeTag,
} from './cursor.ts';
export { cursorFormatter, parseCursor, type TailCursor, type TailStart } from './cursor-text.ts';
export { Funnel } from './funnel.ts';
export { storedCursor } from './object-cursor.ts';
export { isTransient } from './outage.ts';
export { nameOfPatterns, type PatternPage, patternPages } from './pattern-tail.ts';
export {
  cursorAt,
  isSameUnit,
  type TailBeginning,
  type TailedFrame,
  type TailedPage,
  type TailSettings,
  tailPages,
} from './tail.ts';
export type {
  Change,
  ChangesPage,
  ChangesRequest,
  FollowPage,
  FollowRequest,
  TailSource,
} from './tail-messages.ts';
export { mergeChanges } from './tail-messages.ts';
