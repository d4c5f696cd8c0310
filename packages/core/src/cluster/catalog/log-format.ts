/**
 * How queries parse the lines of a partition. Anything that the format does not find in a line is detected
 * automatically, as it is without a format.
 */
export interface LogFormat {
  /** The parts of a text line, such as `<_time>|<_level>|<user>|<_message>`. */
  readonly pattern?: string | undefined;
  /** The field that holds the time. */
  readonly timeField?: string | undefined;
  /** The format of the timestamp, in the notation of strptime, such as `%d/%m/%Y %H:%M:%S`. */
  readonly timeLayout?: string | undefined;
  /** The field that holds the level. */
  readonly levelField?: string | undefined;
  /**
   * How values map to levels: `syslog`, `pino`, `python`, `opentelemetry`, or a list such as
   * `0=debug,1..2=info,E=error`.
   */
  readonly levelScale?: string | undefined;
  /**
   * Which messages give fields, a time and a level. By default those of text lines do, and those in an application's
   * JSON or logfmt do not. With `on` both do, and with `off` neither.
   */
  readonly textFields?: 'on' | 'off' | undefined;
}

/** The maximum length in bytes of each field of a format. A page of the catalog must fit in one message. */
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
