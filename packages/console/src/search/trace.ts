/** Links from a trace or request id to all of its lines. */
import { fieldEquals, quote } from '@mendlog/query';
import { hashOf } from './address.ts';

const ID_FIELD = /(?:trace|req(?:uest)?|correlation)[._-]?id$|(?:^|[._])(?:rid|traceparent|@tr)$/i;
/** What logs write in place of a missing id. */
const NO_ID = /^(?:-|0{8,}|null)?$/;
/** Matches IDs that would also occur in unrelated text, such as a counter or a few letters. */
const COMMON_TEXT = /^(?:\d{1,9}|[a-z]{1,7}|.{1,2})$/i;
const ID_CHARS_MAX = 200;

/**
 * Returns a link to a search for all lines with this trace or request ID, or undefined if the field is not one.
 * Services name their IDs differently, so the search covers all fields, unless the ID is COMMON_TEXT.
 */
export function traceLink(field: string, value: string): string | undefined {
  if (!ID_FIELD.test(field) || NO_ID.test(value) || value.length > ID_CHARS_MAX) return undefined;
  const [, id = value] = /^\d\d-(\w{32})-\w{16}-\w\w$/.exec(value) ?? [];
  return hashOf({ query: `${COMMON_TEXT.test(id) ? fieldEquals(field, id) : quote(id)} | sort by (_time)` });
}
