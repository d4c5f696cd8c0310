/** Throughput against latency as SVG, p50 beside p99, on logarithmic axes. A line joins the closed loops of a client. */

import { rounded } from '../harness/table.ts';
import { spreadOfRounds } from './compare.ts';
import { OURS, type Row } from './results.ts';
import { roundRobin } from './system.ts';

/** The colour-blind-safe palette of Okabe and Ito. */
const COLOURS = ['#000000', '#0072b2', '#009e73', '#d55e00', '#cc79a7', '#e69f00'];
const WIDTH = 900;
const PANEL = { left: 60, top: 36, width: 360, height: 300 };
const LEGEND = { top: 410, lineHeight: 20 };

interface Line {
  readonly name: string;
  readonly style: string;
  readonly rows: readonly Row[];
}

export function plot(rows: readonly Row[]): string {
  const lines = linesOf(
    rows.filter((row) => row.load.kind === 'outstanding' && spreadOfRounds(row, 'p99Ms').median < Infinity),
  );
  const height = LEGEND.top + Math.ceil(lines.length / 2) * LEGEND.lineHeight;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="13">`,
    '<title>Throughput against latency</title>',
    '<rect width="100%" height="100%" fill="#fff"/>',
    ...(lines.length === 0
      ? [text('Not measured in this run', [WIDTH / 2, height / 2])]
      : [...panel(lines, 'p50', PANEL.left), ...panel(lines, 'p99', PANEL.left + WIDTH / 2)]),
    ...lines.flatMap(legend),
    '</svg>\n',
  ].join('\n');
}

function linesOf(rows: readonly Row[]): Line[] {
  const systems = [...new Set(rows.map(({ system }) => system))];
  const nameOf = ({ system, client }: Row) => `${system}, ${client}`;
  return [...new Map(rows.map((row) => [nameOf(row), row]))].map(([name, { system, client }]) => {
    const colour = roundRobin(COLOURS, systems.indexOf(system));
    const dashes = client.startsWith('Go') ? '6 4' : 'none';
    return {
      name,
      style: `stroke="${colour}" fill="${colour}" stroke-width="${system === OURS ? 3 : 1.5}" stroke-dasharray="${dashes}"`,
      rows: rows.filter((row) => nameOf(row) === name).sort((a, b) => a.load.calls - b.load.calls),
    };
  });
}

function panel(lines: readonly Line[], quantile: 'p50' | 'p99', left: number): string[] {
  const { top, width, height } = PANEL;
  const bottom = top + height;
  const rateOf = (row: Row) => spreadOfRounds(row, 'perSecond').median;
  const latencyOf = (row: Row) => spreadOfRounds(row, `${quantile}Ms`).median;
  const all = lines.flatMap(({ rows }) => rows);
  const [x, y] = [axis(all.map(rateOf), left, width), axis(all.map(latencyOf), bottom, -height)];
  return [
    text(`${quantile} latency, ms`, [left, top - 14], 'start'),
    text('writes a second', [left + width / 2, bottom + 40]),
    ...x.ticks.map((tick) => `<path d="M${x.at(tick)} ${top}v${height}" stroke="#ddd"/>`),
    ...y.ticks.map((tick) => `<path d="M${left} ${y.at(tick)}h${width}" stroke="#ddd"/>`),
    ...x.ticks.map((tick) => text(rounded(tick), [x.at(tick), bottom + 20])),
    ...y.ticks.map((tick) => text(rounded(tick), [left - 8, y.at(tick) + 4], 'end')),
    ...lines.map(({ style, rows }) => {
      const points = rows.map((row) => [x.at(rateOf(row)), y.at(latencyOf(row))]);
      const dots = points.map(([cx, cy]) => `<circle cx="${cx}" cy="${cy}" r="3.5" stroke="none"/>`);
      return `<g ${style}><polyline points="${points.join(' ')}" fill="none"/>${dots.join('')}</g>`;
    }),
  ];
}

/** The powers of ten around the values. */
function axis(values: readonly number[], origin: number, length: number) {
  const first = Math.floor(Math.log10(Math.min(...values)));
  const decades = Math.max(1, Math.ceil(Math.log10(Math.max(...values))) - first);
  return {
    ticks: Array.from({ length: decades + 1 }, (_, i) => 10 ** (first + i)),
    at: (value: number) => Math.round(origin + (length * (Math.log10(value) - first)) / decades),
  };
}

function legend({ name, style }: Line, i: number, all: readonly Line[]): string[] {
  const perColumn = Math.ceil(all.length / 2);
  const x = PANEL.left + (Math.floor(i / perColumn) * WIDTH) / 2;
  const y = LEGEND.top + (i % perColumn) * LEGEND.lineHeight;
  return [`<path d="M${x} ${y - 4}h26" ${style}/>`, text(name, [x + 34, y], 'start')];
}

function text(words: string, [x, y]: readonly [number, number], anchor = 'middle'): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${words}</text>`;
}
