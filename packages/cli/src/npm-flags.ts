/**
 * Options that never arrived: `npm start --input x.log` gives them to npm, which takes what it does not know for settings
 * of its own. Without a word the demo would run as if they had not been typed.
 */
import type { Command } from 'commander';

/** npm has options of these names: it sets some for every script, and whoever typed others may have meant it. */
const OF_NPM: readonly string[] = ['--json', '--version', '--help', '--yes', '--prefix'];

/** What to type instead; undefined where npm has kept nothing. */
export function keptByNpm(
  program: Command,
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const script = env.npm_lifecycle_event;
  // Scripts of an app may have variables of these names, and pass them on.
  if (script === undefined || env.npm_package_name !== 'mendlog') return undefined;
  const names = optionsBelow(program);
  const kept = names.find(
    (name) => !OF_NPM.includes(name) && env[`npm_config_${name.slice(2).replaceAll('-', '_')}`] !== undefined,
  );
  if (kept === undefined) return undefined;
  const command = script === 'start' ? 'npm start' : `npm run ${script}`;
  return `npm has kept ${kept} for itself: put -- before the options, as in ${command} -- ${kept}`;
}

function optionsBelow(program: Command): string[] {
  return program.commands.flatMap((command) => [
    ...command.options.map(({ long }) => long ?? ''),
    ...optionsBelow(command),
  ]);
}
