/** Converts between a log format and its flags. */
import { MendlogError } from '@mendlog/core';
import { LOG_FORMAT_LENGTHS_MAX, type LogFormat, type SettingsPatch } from '@mendlog/core/cluster';

/** The parsed flags of a log format. A flag given in its `--no-` form has the value false. */
type FormatFlags = { readonly [Name in keyof LogFormat]?: string | false | undefined };

function partsOf(flags: FormatFlags) {
  return Object.entries(flags).filter(
    ([name, value]) => name in LOG_FORMAT_LENGTHS_MAX && value !== undefined,
  );
}

export function formatOf(flags: LogFormat): LogFormat | undefined {
  const parts = partsOf(flags);
  return parts.length === 0 ? undefined : Object.fromEntries(parts);
}

export function formatPatchOf(
  flags: FormatFlags & { readonly logFormat?: boolean },
): SettingsPatch['logFormat'] {
  const parts = partsOf(flags).map(([name, value]) => [name, value === false ? null : value] as const);
  if (parts.length === 0) return flags.logFormat === false ? null : undefined;
  if (flags.logFormat === false)
    throw new MendlogError(
      'BAD_REQUEST',
      '--no-log-format cannot be combined with the other flags of a log format',
    );
  return Object.fromEntries(parts);
}

/** Returns the command-line flags that specify a log format, quoted for a POSIX shell. */
export function formatFlags(format: LogFormat): string {
  const flagOf = (name: string): string => name.replace(/[A-Z]/, '-$&').toLowerCase();
  return partsOf(format)
    .map(([name, value]) => `--${flagOf(name)} '${String(value).replaceAll("'", "'\\''")}'`)
    .join(' ');
}
