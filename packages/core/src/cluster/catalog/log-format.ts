/** How queries read the lines of a partition. What a format does not find in a line is detected as usual. */
export interface LogFormat {
  /** The parts of a text line, such as `<_time>|<_level>|<user>|<_message>`. */
  readonly pattern?: string | undefined;
  /** The field that holds the time. */
  readonly timeField?: string | undefined;
  /** The spelling of the time, as for strptime, such as `%d/%m/%Y %H:%M:%S`. */
  readonly timeLayout?: string | undefined;
  /** The field that holds the level. */
  readonly levelField?: string | undefined;
  /** `syslog`, `pino`, `python`, `opentelemetry`, or a list such as `0=debug,1..2=info,E=error`. */
  readonly levelScale?: string | undefined;
  /** With `off`, the text of a message adds no fields, time or level to its record. Use it if users can type that text. */
  readonly textFields?: 'off' | undefined;
}

/** In bytes. A page of the catalog must fit in one message. */
export const LOG_FORMAT_LENGTHS_MAX = {
  pattern: 500,
  timeField: 100,
  timeLayout: 100,
  levelField: 100,
  levelScale: 300,
  textFields: 3,
} as const;

/** Equal for equal formats, also in releases that lack `textFields`. */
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
