// Options that npm has taken for its own.
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { keptByNpm } from '../src/npm-flags.js';

const program = new Command();
program.command('demo').option('--base-port <port>').option('--json').option('--prefix <prefix>');

it.each([
  ['start', 'npm has kept --base-port for itself: put -- before the options, as in npm start -- --base-port'],
  ['mendlog', /as in npm run mendlog -- --base-port$/],
])('npm: an option that it has kept is told (npm run %s)', (script, sentence) => {
  const env = { npm_package_name: 'mendlog', npm_lifecycle_event: script, npm_config_base_port: '9000' };
  const told = keptByNpm(program, env);
  expect(told).toEqual(typeof sentence === 'string' ? sentence : expect.stringMatching(sentence));
});

it('npm: what it always sets, and its own options, are none of ours', () => {
  const env = { npm_package_name: 'mendlog', npm_config_prefix: '/usr', npm_config_json: 'true' };
  expect(keptByNpm(program, { ...env, npm_lifecycle_event: 'start' })).toBeUndefined();
  expect(keptByNpm(program, { npm_config_base_port: '9000' })).toBeUndefined();
  const ofApp = { npm_package_name: 'app', npm_lifecycle_event: 'dev', npm_config_base_port: '9000' };
  expect(keptByNpm(program, ofApp)).toBeUndefined();
});
