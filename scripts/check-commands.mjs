// Checks that the commands in all Markdown pages, or in those given as arguments, can be pasted into bash and zsh.
// That includes the examples of the help texts, from which docs/reference/cli.md is generated.
import { blocksOf, filesIn, lineAt, proseOf } from './docs/pages.mjs';
import { pasteProblems } from './docs/paste-problems.mjs';

const SHELL = /^(sh|bash|zsh|shell|console)$/;
/** Recognizes a command in code that names no language. */
const COMMAND =
  /^([A-Z_]+=\S+ )*(mendlog|npm|npx|pnpm|node|curl|docker|kubectl|helm|git|kill|openssl|systemctl|journalctl|\S+\.sh) /;

function commandsOf(page) {
  const blocks = blocksOf(page)
    .filter(({ language, text }) => SHELL.test(language) || (language === '' && COMMAND.test(text)))
    .map(({ line, text }) => ({ line: line + 1, text }));
  const spans = [...proseOf(page).matchAll(/(`+)([\s\S]+?)\1/g)]
    .filter(([, , text]) => COMMAND.test(text))
    .map((match) => ({ line: lineAt(match.input, match.index), text: match[2].replaceAll('\n', ' ') }));
  return [...blocks, ...spans];
}

const selected = process.argv.slice(2);
for (const page of selected.length > 0
  ? selected
  : [...filesIn('.')].filter((file) => file.endsWith('.md'))) {
  for (const { line, text } of commandsOf(page)) {
    for (const { offset, problem } of pasteProblems(text)) {
      console.error(`${page}:${line + lineAt(text, offset) - 1}: ${problem}`);
      process.exitCode = 1;
    }
  }
}
