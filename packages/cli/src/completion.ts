/** `mendlog completion SHELL`: prints a shell completion script. */
import completionOf from '@bomb.sh/tab/commander';
import type { Command } from 'commander';

const NAME = 'completion';
const HELP = `
Load it from your shell's startup file:
  echo 'source <(mendlog completion bash)' >>~/.bashrc
  echo 'source <(mendlog completion zsh)' >>~/.zshrc
  mendlog completion fish >~/.config/fish/completions/mendlog.fish
Bash requires the bash-completion package.`;

/** Adds the `completion` command. Call this last: completion covers only the commands registered so far. */
export function addCompletion(program: Command): void {
  completionOf(program, { completionCommandName: NAME });
  program.commands
    .find((command) => command.name() === NAME)
    ?.description('print a shell completion script')
    .addHelpText('after', HELP);
}
