// Detection of options that npm consumed instead of passing them on, as in `npm start --base-port 9000` without `--`.
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { npmFlagsError } from '../src/common/npm-flags.ts';

const program = new Command();
program.command('demo').option('--base-port <port>').option('--json').option('--prefix <prefix>');

it.each([
  ['start', 'npm consumed --base-port: put -- before the options, as in npm start -- --base-port'],
  ['mendlog', /as in npm run mendlog -- --base-port$/],
])('npm: a consumed option is reported (npm run %s)', (script, sentence) => {
  const env = { npm_package_name: 'mendlog', npm_lifecycle_event: script, npm_config_base_port: '9000' };
  const message = npmFlagsError(program, env);
  expect(message).toEqual(typeof sentence === 'string' ? sentence : expect.stringMatching(sentence));
});

it('npm: its own options and default variables are ignored', () => {
  const env = { npm_package_name: 'mendlog', npm_config_prefix: '/usr', npm_config_json: 'true' };
  expect(npmFlagsError(program, { ...env, npm_lifecycle_event: 'start' })).toBeUndefined();
  expect(npmFlagsError(program, { npm_config_base_port: '9000' })).toBeUndefined();
  const ofApp = { npm_package_name: 'app', npm_lifecycle_event: 'dev', npm_config_base_port: '9000' };
  expect(npmFlagsError(program, ofApp)).toBeUndefined();
});
