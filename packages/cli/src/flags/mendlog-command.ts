/** Commander's command, with a method for each thing that many commands declare. Subcommands have this class too. */
import { Command, Option } from 'commander';

export class MendlogCommand extends Command {
  override createCommand(name?: string): MendlogCommand {
    return new MendlogCommand(name);
  }

  /** Adds examples to the help page. A test runs every one of them. */
  examples(...lines: readonly string[]): this {
    return this.addHelpText('after', `\nExamples:\n${lines.map((line) => `  ${line}`).join('\n')}`);
  }

  /** Adds an option that cannot be combined with any of `others`. */
  optionExcluding(others: string[], flags: string, description: string): this {
    return this.addOption(new Option(flags, description).conflicts(others));
  }

  secretOption(): this {
    return this.option('--secret-file <file>', 'cluster secret file (default: read MENDLOG_CLUSTER_SECRET)');
  }

  configOption(): this {
    return this.option('--config <file>', 'configuration file (default: mendlog.json, if it exists)');
  }
}
