/** Defines `mendlog ship`. */
import { Option } from 'commander';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterCommand, exec, field, multiline, writeLevel } from './shared-flags.ts';
import { listed } from './value-parsers.ts';

export function addShipCommand(program: MendlogCommand): void {
  clusterCommand(program, 'ship')
    .argument(
      '<partition>',
      'name of the partition, with {name} and {dir} for the name and directory of each log',
    )
    .argument('[pattern...]', "log files, or patterns in quotes, such as '*.log'")
    .helpGroup('Read and write a running cluster:')
    .description('follow log files through rotations and restarts, or receive syslog')
    .option('--state <dir>', 'directory for the positions in the files (created if missing)')
    .addOption(multiline().default('traces', 'join only stack traces and indented lines'))
    .addOption(field())
    .option('--once', 'exit at the end of the files instead of following them')
    .addOption(
      new Option(
        '--syslog <url>',
        'listen on udp://, tcp:// or tls://[HOST]:PORT (repeatable; default host: 127.0.0.1)',
      )
        .argParser<readonly string[]>(listed)
        .conflicts(['state', 'multiline', 'once']),
    )
    .option('--tls-cert <file>', 'certificate of a tls:// listener')
    .option('--tls-key <file>', 'private key of that certificate')
    .option('--tls-client-ca <file>', 'accept only senders with a certificate from this issuer')
    .addOption(writeLevel())
    .examples("mendlog ship app '*.log' --state ship-state --once")
    .action((partition, patterns, options) =>
      exec(async (signal) =>
        (await import('../ship/ship.ts')).runShip({ ...options, partition, patterns }, signal),
      ),
    );
}
