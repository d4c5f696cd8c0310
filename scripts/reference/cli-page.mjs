// Renders the command-line reference from the commander tree that the `mendlog` command runs.
import { program } from '../../packages/cli/src/program.ts';
import { variableOf } from '../../packages/node/src/process/config/read-config.ts';
import { SETTING_KEYS, settingOf } from '../../packages/node/src/process/config/setting-keys.ts';
import { anchorOf, blocks, code, fenced, prose, sentence, table } from './markdown.mjs';

const INTRODUCTION = `# Command-line reference

This page lists every command with its arguments and options. \`mendlog COMMAND --help\` prints the same in a terminal,
and \`mendlog --version\` prints the version. Without a command, \`mendlog\` runs the demo. The
[command-line guide](../cli.md) explains output formats and exit statuses.

A \`<duration>\` is a whole number followed by \`ms\`, \`s\`, \`m\`, \`h\`, \`d\` or \`y\`. A number of \`<bytes>\` may end in \`K\`,
\`M\`, \`G\` or \`T\`, which are powers of 1,024. See also the [common options](#common-options) and the
[environment variables](#environment-variables).`;

/** The variables that are not settings, and so are not declared with a description. */
const VARIABLES = {
  MENDLOG_CLUSTER: 'Comma-separated node or gateway URLs.',
  MENDLOG_TOKEN:
    'An [access token](../access.md). It takes precedence over the cluster secret, except with `--secret-file`.',
  MENDLOG_CLUSTER_SECRET: 'The cluster secret, if no secret file is given.',
  MENDLOG_PREVIOUS_SECRET: 'The secret that is being rotated out, if no file is given for it.',
  MENDLOG_LOG_LEVEL: 'How much a node or gateway logs. Defaults to `info`.',
  MENDLOG_KERNEL: 'Which implementation hashes records: `native` or `wasm`.',
  KAFKA_USERNAME: 'The user name for `mirror --sasl`.',
  KAFKA_PASSWORD: 'The password for `mirror --sasl`.',
  AWS_ENDPOINT_URL:
    'The address of an S3-compatible store. The standard AWS variables supply the region and credentials.',
};

const help = program.createHelp();
const nameOf = (command) => (command.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name());
const childrenOf = (command) => help.visibleCommands(command).filter((child) => child.name() !== 'help');
const describe = (text) => sentence(prose(text)).replace(/^Id(?=s? )/, 'ID');

/** `hints` has no options but those that all commands on a running cluster share. */
const common = program.commands.find((command) => command.name() === 'hints').options;
const isCommon = (option) =>
  common.some(({ flags, description }) => flags === option.flags && description === option.description);

/** The description and the default of an option or argument. A default that commander does not apply is in the text. */
function cellsOf(item, siblings = []) {
  const [, text, statedDefault = ''] = /^(.*?)(?: \(default: (.*)\))?$/.exec(item.description);
  const flagsOf = (names = []) =>
    siblings
      .filter((other) => other !== item && names.includes(other.attributeName()))
      .map(({ long }) => long);
  const listed = (label, names = []) => names.length > 0 && `${label} ${names.map(code).join(', ')}.`;
  const notes = [
    item.mandatory && '**Required.**',
    describe(text),
    listed('Choices:', item.argChoices),
    listed('Implies', flagsOf(Object.keys(item.implied ?? {}))),
    listed('Cannot be combined with', flagsOf(item.conflictsWith)),
  ];
  const value = item.defaultValueDescription ?? item.defaultValue;
  return [notes.filter(Boolean).join(' '), value === undefined ? prose(statedDefault) : code(value)];
}

function itemTable(kind, rows) {
  const columns = rows.some(([, , fallback]) => fallback !== '') ? 3 : 2;
  return table(
    [kind, 'description', 'default'].slice(0, columns),
    rows.map((row) => row.slice(0, columns)),
  );
}

function optionTable(options, siblings) {
  return itemTable(
    'option',
    options.map((option) => [code(option.flags), ...cellsOf(option, siblings)]),
  );
}

function commandTable(commands) {
  const link = (command) => `[${code(command.name())}](#${anchorOf(nameOf(command))})`;
  return table(
    ['command', 'description'],
    commands.map((command) => [link(command), describe(command.description())]),
  );
}

/** The text that follows the options in a command's help. Its indented lines are shell commands. */
function examplesOf(command) {
  let text = '';
  command.configureOutput({
    writeOut: (part) => {
      text += part;
    },
  });
  command.configureHelp({ formatHelp: () => '' }).outputHelp();
  return text
    .split(/((?:^ {2}.*\n)+)/m)
    .map((part, index) =>
      index % 2 === 0 ? prose(part.trim()) : fenced('sh', part.replace(/^ {2}/gm, '').trim()),
    );
}

function section(command, heading) {
  const title = [`${heading} ${nameOf(command)}`, describe(command.description())];
  const children = childrenOf(command);
  if (children.length > 0)
    return [title, commandTable(children), children.map((child) => section(child, `${heading}#`))];
  const shared = command.options.filter(isCommon).map(({ long }) => code(long));
  const required = command.options.filter(({ mandatory }) => mandatory).map(({ flags }) => flags);
  return [
    title,
    fenced('text', [nameOf(command), ...required, command.usage()].join(' ')),
    itemTable(
      'argument',
      command.registeredArguments.map((argument) => [code(argument.name()), ...cellsOf(argument)]),
    ),
    optionTable(
      command.options.filter((option) => !isCommon(option)),
      command.options,
    ),
    shared.length > 0 && `[Common options](#common-options): ${shared.join(', ')}.`,
    examplesOf(command),
  ];
}

function variableTable() {
  const settings = SETTING_KEYS.map((key) => [variableOf(key), describe(settingOf(key).meaning)]);
  const rows = [...Object.entries(VARIABLES), ...settings];
  return table(
    ['variable', 'meaning'],
    rows.map(([name, meaning]) => [code(name), meaning]),
  );
}

export function cliPage() {
  const commands = childrenOf(program);
  const groups = [...new Set(commands.map((command) => command.helpGroup()))];
  const membersOf = (group) => commands.filter((command) => command.helpGroup() === group);
  return blocks(
    INTRODUCTION,
    '## Commands',
    groups.map((group) => [group, commandTable(membersOf(group))]),
    '## Common options',
    'Many commands share these options. Each command below names those that it takes.',
    optionTable(common),
    groups.map((group) => [
      `## ${group.replace(/:$/, '')}`,
      membersOf(group).map((command) => section(command, '###')),
    ]),
    '## Environment variables',
    'An option takes precedence over a variable. [Configuration](../configuration.md#settings) has the allowed values and defaults of the settings.',
    variableTable(),
  );
}
