/** Detects options that npm consumed, as in `npm start --input x.log`, where they would be silently lost. */
import type { Command } from 'commander';

/**
 * Options that npm shares with mendlog, and that are not reported: npm sets some of them for every script, and the user
 * may have meant the others for npm.
 */
const NPM_OPTIONS: readonly string[] = ['--json', '--version', '--help', '--yes', '--prefix'];

/** Returns an error message with the correct command, or undefined if npm consumed no option. */
export function npmFlagsError(
  program: Command,
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const script = env.npm_lifecycle_event;
  // Check only Mendlog's own npm scripts. An application's scripts may set the same `npm_config_` variables and pass
  // them on deliberately.
  if (script === undefined || env.npm_package_name !== 'mendlog') return undefined;
  const names = optionsBelow(program);
  const kept = names.find(
    (name) =>
      !NPM_OPTIONS.includes(name) && env[`npm_config_${name.slice(2).replaceAll('-', '_')}`] !== undefined,
  );
  if (kept === undefined) return undefined;
  const command = script === 'start' ? 'npm start' : `npm run ${script}`;
  return `npm consumed ${kept}: put -- before the options, as in ${command} -- ${kept}`;
}

function optionsBelow(program: Command): string[] {
  return program.commands.flatMap((command) => [
    ...command.options.map(({ long }) => long ?? ''),
    ...optionsBelow(command),
  ]);
}
