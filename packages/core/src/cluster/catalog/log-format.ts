/** The maximum length in bytes of each field of a format. A page of the catalog must fit in one message. */
import type { LogFormat } from '../../ports/stored/catalog.ts';
export const LOG_FORMAT_LENGTHS_MAX = {
  pattern: 500,
  timeField: 100,
  timeLayout: 100,
  levelField: 100,
  levelScale: 300,
  textFields: 3,
} as const;

/**
 * A format's canonical text, for comparing catalogs. A format without `textFields` has the same text as in releases
 * that lack that field.
 */
export function logFormatText({
  pattern,
  timeField,
  timeLayout,
  levelField,
  levelScale,
  textFields,
}: LogFormat): string {
  return JSON.stringify([
    pattern,
    timeField,
    timeLayout,
    levelField,
    levelScale,
    ...(textFields ? [textFields] : []),
  ]);
}
