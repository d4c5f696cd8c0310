// Finds what would go wrong if shell commands were pasted into an interactive bash or zsh with default options.
import { parse } from 'unbash';

/** The commands whose arguments are files, where `*` is meant for the shell. */
const TAKES_FILES = /^(sudo )?(cat|chmod|chown|cp|ls|mv|rm|npm install) /;
const ZSH_VARIABLES = /^(argv|cdpath|commands|fpath|history|options|path|prompt|status|GID|UID|USERNAME)$/;
const NOT_PORTABLE = /^(jobs -p|mapfile|readarray|shopt|export -f|read( -\w+)* -\w*[ap])\b/;
const ENDS_SHELL = /^(exit\b|set -\w*e)/;

const hasPart = (word, test) => word.parts?.some(test) === true;
const isVariable = ({ type, text }) =>
  /^(Simple|Parameter)Expansion$/.test(type) && /^\$\{?[a-z_]/i.test(text);
const redirectsStdout = ({ operator, descriptor }) => /^&?>/.test(operator) && (descriptor?.value ?? 1) === 1;

/** For each type of syntax node, the problems that it has. `text` is its source, and `after` is what follows it. */
const RULES = {
  Command: ({ args }, { text }) => [
    args.some((word) =>
      hasPart(word, ({ type, kind }) => /Glob$/.test(type) && !(kind === 'star' && TAKES_FILES.test(text))),
    ) && 'zsh rejects a pattern that matches no file: quote ?, * and [ ]',
    args.some(({ parts }) => parts?.length === 1 && isVariable(parts[0])) &&
      'only bash splits a variable into words: quote it, or use an array',
    /^echo .*\\[a-z\d\\]/.test(text) && 'only zsh expands backslashes in echo: use printf',
    NOT_PORTABLE.test(text) && 'this builtin is missing or different in zsh',
    ENDS_SHELL.test(text) && "this would close the reader's shell",
    text.startsWith('$ ') && 'leave out the prompt',
  ],
  Word: ({ text, parts = [{ type: 'Literal', text }] }) => [
    /^=./.test(text) && 'zsh looks up a word that begins with = as a command: quote it',
    parts.some((part) => part.type === 'Literal' && /(?<!\\)\[./.test(part.text)) &&
      'zsh rejects a pattern that matches no file: quote ?, * and [ ]',
  ],
  Statement: ({ background }, { text, after }) => [
    background &&
      /^\S&\w/.test(`${text.slice(-2)}${after}`) &&
      'an unquoted & ends the command: quote the URL',
  ],
  Redirect: ({ target }, { text, after }) => [
    /^<[\w-]+( [\w-]+)*>/.test(text + after) && 'a <placeholder> is a redirection: give an example value',
    /^\/dev\/(tcp|udp)\//.test(target?.value) && 'zsh has no /dev/tcp or /dev/udp',
  ],
  Pipeline: ({ commands }) => [
    commands.slice(0, -1).some(({ redirects }) => redirects?.some(redirectsStdout)) &&
      'zsh sends redirected output to the pipe as well',
  ],
  SimpleExpansion: (_, { after }) => [
    /^(\[|:[a-z&])/i.test(after) && 'zsh reads this as a subscript or modifier: put the name in braces',
  ],
  ParameterExpansion: ({ prefix, index, operation }) => [
    (prefix === '!' || /^[^@*]/.test(index?.text ?? '') || /^(Case|Transform)/.test(operation?.type)) &&
      'this expansion is different in zsh',
  ],
  Assignment: ({ name }) => [ZSH_VARIABLES.test(name) && 'this variable is special in zsh: rename it'],
  For: ({ name }) => RULES.Assignment({ name: name.text }),
};

/** Text that is a problem unless the innermost syntax node around it has one of the types in `except`. */
const CHARACTERS = [
  {
    pattern: /#/g,
    except: /^(Word|Literal|\w+Quoted|HereDocBody|(Simple|Parameter)Expansion|Remove)$/,
    problem: 'an interactive zsh has no comments: say it in the text',
  },
  {
    pattern: /(?<!\\)![^\s=(;]/g,
    except: /^(Single|AnsiC)Quoted$/,
    problem: '! recalls a command from the history: put it in single quotes',
  },
  { pattern: /\t/g, problem: 'a tab starts completion: use spaces' },
];

/** All nodes of a syntax tree, parents first. The parser computes some children only when they are serialized. */
function nodesOf(tree) {
  const nodes = [];
  JSON.stringify(tree, function (key, value) {
    if (value?.type !== undefined) nodes.push(this[key]);
    return value;
  });
  return nodes;
}

/** Returns the problems of these commands, each as { offset, problem }. */
export function pasteProblems(source) {
  const nodes = nodesOf(parse(source));
  const ofNode = (node) => {
    const context = { text: source.slice(node.pos, node.end), after: source.slice(node.end) };
    const problems = RULES[node.type]?.(node, context).filter(Boolean) ?? [];
    return [
      ...problems.map((problem) => ({ offset: node.pos, problem })),
      ...(node.errors ?? []).map(({ pos, message }) => ({
        offset: pos,
        problem: `syntax error: ${message}`,
      })),
    ];
  };
  const typeAt = (offset) => nodes.findLast(({ pos, end }) => pos <= offset && offset < end)?.type;
  const ofCharacter = ({ pattern, except, problem }) =>
    [...source.matchAll(pattern)]
      .filter(({ index }) => !except?.test(typeAt(index)))
      .map(({ index }) => ({ offset: index, problem }));
  return [...nodes.flatMap(ofNode), ...CHARACTERS.flatMap(ofCharacter)];
}
