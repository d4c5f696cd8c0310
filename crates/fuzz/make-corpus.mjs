// Generates the seed corpus in crates/fuzz/corpus from the test vectors. Each target's file describes
// its input layout. A fuzzer gets further when it starts from valid messages.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const crate = new URL('../merkle/', import.meta.url);
const vectorsOf = (call) => JSON.parse(readFileSync(new URL(`vectors/${call}.json`, crate), 'utf8'));
const bytesOf = (text) =>
  typeof text === 'string'
    ? Buffer.from(text, 'hex')
    : Buffer.from(Uint8Array.from({ length: text.pattern }, (_, i) => i % 251));
const INPUT_BYTES_MAX = 4096;
const CELL_BYTES = 24;

const decodeSymbols = vectorsOf('decodeSymbols').map(({ first, room, message }) =>
  Buffer.concat([
    Buffer.from([first & 255, (first >> 8) & 255, (first >> 16) & 255, room]),
    bytesOf(message),
  ]),
);

/** Raw bytes over the first cells, and items that are added on either side. */
const peelSketch = [
  ...vectorsOf('peelSketch').map(({ cells }) => {
    const bytes = bytesOf(cells);
    const laid = Array.from({ length: Math.min(46, Math.floor(bytes.length / CELL_BYTES)) }, (_, symbol) =>
      Buffer.concat([
        Buffer.from([symbol < 2 ? symbol + 48 : symbol]),
        bytes.subarray(symbol * CELL_BYTES, (symbol + 1) * CELL_BYTES),
      ]),
    );
    return Buffer.concat([Buffer.from([7]), ...laid]);
  }),
  ...[1, 3, 10, 25].map((items) =>
    Buffer.concat([
      Buffer.from([items]),
      ...Array.from({ length: items }, (_, i) =>
        Buffer.concat([Buffer.from([i % 2, i]), createHash('sha256').update(`${i}`).digest().subarray(0, 8)]),
      ),
    ]),
  ),
];

const rows = vectorsOf('diffRows').map(({ left, right, capacity }) => {
  const lists = [bytesOf(left), bytesOf(right)];
  const header = Buffer.from([4, capacity, lists[0].length & 255, lists[0].length >> 8]);
  return Buffer.concat([header, ...lists]);
});

const trees = [
  ...vectorsOf('diffTrees')
    .filter(({ depth }) => depth <= 4)
    .map(({ depth, left, right }) =>
      Buffer.concat([Buffer.from([depth, 1, 16]), bytesOf(left), bytesOf(right)]),
    ),
  ...vectorsOf('verifyPath').map(({ leaf, path }) =>
    Buffer.concat([Buffer.from([3, leaf, 8]), bytesOf(path)]),
  ),
];

const line = String.raw`{"time":"2026-01-02T03:04:05.6+07:00","a":{"b":[-1.5e3,"caf\u00e9 x\n"]},"c.d":null}`;
const search = [
  [0, 0, 'c', ''],
  [1, 2, '', 'CAFÉ'],
  [2, 1, 'a.b', String.raw`^(?:[a-f\d]{1,3}|é)+\b.*$`],
  [3, 3, 'a.b', '-1500'],
].map(([kind, flags, field, text]) =>
  Buffer.from(`${String.fromCharCode(kind, flags)}${field}\n${text}\n${line}`),
);

const formats = ['log-formats', 'log-families']
  .flatMap((name) =>
    readFileSync(new URL(`../../tests/support/${name}.jsonl`, crate), 'utf8')
      .trim()
      .split('\n'),
  )
  .map((sample) => Buffer.from(JSON.parse(sample).line));

const numbered = Array.from(
  { length: 70 },
  (_, n) => `{"a":${n / 4},"b":"${(0xabcdef * (n + 2)).toString(16)}"}`,
);
const columns = [
  [line, JSON.stringify(line)],
  numbered,
  ...Array.from({ length: 20 }, (_, part) => formats.filter((_, i) => i % 20 === part)),
].map((lines) => Buffer.from(['00abc', 'a', '5', ...lines].join('\n')));

const customFormat = [
  ['%d/%m/%y %I:%M:%S %p %z', '[', '] ', '|', '[03/04/26 9:05:06.25 PM +02:00] E|slow ms=5'],
  ['%a %b %d %H%M%S,%L %Y', '', ' "', '" ', '{"log":"Fri Apr 3 210506,7 2026 \\"3\\" up"}'],
  ['%s', '', ',', ',', '1775250306.5,"a,b",{"n":1}'],
].map((parts) => Buffer.from(parts.join('\0')));

const pipes = [
  '00a b\n(?P<a>\\w+?)=(?<b>.*)|x{2,3}\nkey=é 1',
  '11a* b\np.\n{"a":{"c":[1]},"b":"\\n"}',
  '10*\n\na=1 b="x y"',
  '20app a*\n\n{"labels":{"app":1},"ab":2}',
  '30app\nb\n{"labels":{"app":{"c":1}},"b":2}',
  '40a\n$a $_time / 0.1 round ln 2 ^ 0 default\na=1.5s',
  '5010.0.0.0/8\n::ffff:11.0.0.0/120\n10.1.2.3:80',
  '642001:db8::1\n\n[fe80::1%eth0]:80',
  '70\x01\0\0\0\x01\0\0\0a\x01\0\0\0b\n\na=1',
].map((input) => Buffer.from(input));

const targets = {
  decode_symbols: decodeSymbols,
  peel_sketch: peelSketch,
  rows,
  trees,
  search,
  pipes,
  formats,
  custom_format: customFormat,
  columns,
};
for (const [target, inputs] of Object.entries(targets)) {
  const folder = new URL(`corpus/${target}/`, import.meta.url);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const small = inputs.filter((input) => input.length <= INPUT_BYTES_MAX);
  for (const input of small) {
    const name = createHash('sha256').update(input).digest('hex').slice(0, 16);
    writeFileSync(fileURLToPath(new URL(name, folder)), input);
  }
  console.log(`${target}: ${small.length} seeds`);
}
