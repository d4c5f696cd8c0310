/**
 * Metrics, and their rendering in the Prometheus text format. It does not use prom-client: metrics count from startup,
 * and loading that library would add a fifth to the time that importing Mendlog takes.
 */
import type { TaskSupervisor } from '@mendlog/transport/tasks';

export type Labels = Readonly<Record<string, string | number | undefined>>;

export interface Sample {
  /** The name of the series, if it is not that of the metric, as in a histogram. */
  readonly metricName?: string;
  readonly labels?: Labels;
  readonly value: number;
}

export interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  /** Called on each scrape. */
  samples(): readonly Sample[] | Promise<readonly Sample[]>;
}

type Series = Iterable<readonly [labelValue: string, value: number]>;

export function gauge(name: string, help: string, read: () => number): Metric {
  return { name, help, type: 'gauge', samples: () => [{ value: read() }] };
}

/** A gauge with a series for each value of a label. */
export function gaugeBy(label: string, name: string, help: string, read: () => Series): Metric {
  const samples = (): Sample[] => Array.from(read(), ([of, value]) => ({ labels: { [label]: of }, value }));
  return { name, help, type: 'gauge', samples };
}

export function counter(name: string, help: string, read: () => number): Metric {
  return { ...gauge(name, help, read), type: 'counter' };
}

export function counterBy(label: string, name: string, help: string, read: () => Series): Metric {
  return { ...gaugeBy(label, name, help, read), type: 'counter' };
}

/**
 * Renders the metrics of a node, or those of a gateway, whose series have no `node` label. A metric that cannot be read
 * is reported and left out, so that the others still show what is wrong.
 */
export async function metricsText(
  metrics: readonly Metric[],
  tasks: TaskSupervisor,
  node?: string,
): Promise<string> {
  const textOf = async (metric: Metric): Promise<string> => {
    const { name, help, type } = metric;
    const lines = (await metric.samples()).map(
      ({ metricName = name, labels, value }) =>
        `${metricName}${labelsText({ ...labels, node: labels?.node ?? node })} ${valueText(value)}\n`,
    );
    return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
  };
  const texts = await Promise.all(
    metrics.map((metric) => textOf(metric).catch((error: unknown) => tasks.report('metrics', error))),
  );
  return texts.filter((text) => text !== undefined).join('\n');
}

/** Renders the labels that have a value, in braces. Empty if there are none. */
export function labelsText(labels: Labels): string {
  const pairs = Object.entries(labels)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}="${escaped(String(value))}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

export function valueText(value: number): string {
  return String(value).replace('Infinity', 'Inf');
}

function escaped(text: string): string {
  return text
    .replace(/["\\]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replace(/[\0\p{Cs}]/gu, '\ufffd');
}
