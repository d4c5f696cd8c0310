/** Links from a trace or request id to all of its lines. */
import { fieldEquals, quote } from '@mendlog/query';
import { hashOf } from './address.ts';

const ID_FIELD = /(?:trace|req(?:uest)?|correlation)[._-]?id$|(?:^|[._])(?:rid|traceparent|@tr)$/i;
/** What logs write in place of a missing id. */
const NO_ID = /^(?:-|0{8,}|null)?$/;
/** A counter or a few letters would also occur in unrelated text. */
const COMMON_TEXT = /^(?:\d{1,9}|[a-z]{1,7}|.{1,2})$/i;
const ID_CHARS_MAX = 200;

/** Undefined unless the field is an id. Services name their ids differently, so the link finds it in any field. */
export function traceLink(field: string, value: string): string | undefined {
  if (!ID_FIELD.test(field) || NO_ID.test(value) || value.length > ID_CHARS_MAX) return undefined;
  const [, id = value] = /^\d\d-(\w{32})-\w{16}-\w\w$/.exec(value) ?? [];
  return hashOf({ query: `${COMMON_TEXT.test(id) ? fieldEquals(field, id) : quote(id)} | sort by (_time)` });
}
