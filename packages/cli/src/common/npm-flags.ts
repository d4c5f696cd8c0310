/** Detects options that npm consumed, as in `npm start --input x.log`, where they would be silently lost. */
import type { Command } from 'commander';

/** npm has these options too. It sets some for every script, and the user may have meant others for it. */
const NPM_OPTIONS: readonly string[] = ['--json', '--version', '--help', '--yes', '--prefix'];

/** Returns an error message with the correct command, or undefined if npm consumed no option. */
export function npmFlagsError(
  program: Command,
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const script = env.npm_lifecycle_event;
  // An application's scripts may set variables with these names and pass them on deliberately.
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
