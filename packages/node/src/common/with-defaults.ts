/** Like `Partial`, but a property may also be set to undefined. */
export type Optional<Options> = { readonly [Name in keyof Options]?: Options[Name] | undefined };

/** Merges options over defaults. An option set to undefined counts as omitted. */
export function withDefaults<Options extends object>(
  defaults: Options,
  given: Optional<Options> = {},
): Options {
  const named = Object.entries(given).filter(([, value]) => value !== undefined);
  return { ...defaults, ...Object.fromEntries(named) };
}
