/** The settings of a command: its options, the environment, and mendlog.json. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { textOf } from '@mendlog/core';
import {
  type Config,
  mergeSettings,
  PATH_KEYS,
  type SettingKey,
  type Source,
  settingsOfEnvironment,
  settingsOfFile,
  settingsOfOptions,
} from '@mendlog/node/config';
import { expandPath } from './expand-path.ts';
import { cannotRead } from './file-errors.ts';

const DEFAULT_FILE = 'mendlog.json';
const FILE_BYTES_MAX = 1024 * 1024;

/** Settings from the command line. Omitted options are undefined. */
export type GivenSettings = Readonly<Partial<Record<SettingKey, unknown>>>;

/**
 * Merges the settings of the command line, the environment and the configuration file. Throws BAD_CONFIG with one
 * sentence that says what is wrong and where.
 */
export function readConfig(given: GivenSettings, configFile: string | undefined): Config {
  const sources = [settingsOfOptions(given), settingsOfEnvironment(process.env)].map((source) =>
    withPaths(source, (name) => expandPath(name)),
  );
  const file = configFile === undefined ? DEFAULT_FILE : expandPath(configFile);
  if (configFile !== undefined || existsSync(file)) sources.push(readFile(file));
  return mergeSettings(sources);
}

function withPaths(source: Source, pathOf: (name: string) => string): Source {
  return new Map(
    [...source].map(([key, value]) => [key, PATH_KEYS.includes(key) ? pathOf(String(value)) : value]),
  );
}

function readFile(file: string): Source {
  const text = readText(file);
  const folder = dirname(resolve(file));
  return withPaths(settingsOfFile(text, file), (name) => resolve(folder, expandPath(name, folder)));
}

function readText(file: string): string {
  try {
    if (statSync(file).size > FILE_BYTES_MAX) throw new Error('it is larger than 1 MiB');
    const bytes = readFileSync(file);
    const text = textOf(bytes);
    if (text !== undefined) return text;
    throw new Error(`${lineWithoutText(bytes)} is not UTF-8: save it with that encoding`);
  } catch (cause) {
    throw cannotRead(`the configuration ${file}`, cause);
  }
}

/** Names the first line that is not UTF-8, typically because of an accent in a legacy encoding. */
function lineWithoutText(bytes: Uint8Array): string {
  const lines = Buffer.from(bytes).toString('latin1').split('\n');
  const at = lines.findIndex((line) => textOf(Buffer.from(line, 'latin1')) === undefined);
  return at === -1 ? 'it' : `line ${at + 1}`;
}
