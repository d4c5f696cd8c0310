/** Defines the flags of a partition's own log format. */
import { Option } from 'commander';
import type { MendlogCommand } from './mendlog-command.ts';

export function withLogFormat(command: MendlogCommand): MendlogCommand {
  return command
    .option('--pattern <pattern>', "parts of a text line, such as '<_time> [<user>] <_level> <_message>'")
    .option('--time-field <field>', 'field that holds the time')
    .option('--time-layout <layout>', "spelling of the time, such as '%d/%m/%Y %H:%M:%S'")
    .option('--level-field <field>', 'field that holds the level')
    .option(
      '--level-scale <scale>',
      "syslog, pino, python, opentelemetry, or a list such as '0=debug,1..2=info'",
    )
    .addOption(
      new Option(
        '--text-fields <setting>',
        'take fields, time and level from the messages in JSON too (on), or from no message (off)',
      ).choices(['on', 'off']),
    );
}
