/** Counters and histograms that are updated as events happen. */
import type { Labels, Metric, Sample } from './metric-text.ts';

export class Counter<Label extends string> implements Metric {
  readonly name: string;
  readonly help: string;
  readonly type = 'counter';
  readonly #labelNames: readonly Label[];
  readonly #series = new Map<string, { readonly labels: Labels; value: number }>();

  constructor(name: string, help: string, labelNames: readonly Label[]) {
    this.name = name;
    this.help = help;
    this.#labelNames = labelNames;
    if (labelNames.length === 0) this.add(0);
  }

  add(value: number, labels?: Readonly<Record<Label, string>>): void {
    const id = this.#labelNames.map((name) => labels?.[name]).join();
    const series = this.#series.get(id);
    if (series === undefined) this.#series.set(id, { labels: labels ?? {}, value });
    else series.value += value;
  }

  samples(): Sample[] {
    return [...this.#series.values()];
  }
}

export class Histogram implements Metric {
  readonly name: string;
  readonly help: string;
  readonly type = 'histogram';
  readonly #buckets: readonly { readonly le: number; count: number }[];
  #sum = 0;
  #count = 0;

  constructor(name: string, help: string, bounds: readonly number[]) {
    this.name = name;
    this.help = help;
    this.#buckets = bounds.map((le) => ({ le, count: 0 }));
  }

  observe(value: number): void {
    this.#sum += value;
    this.#count++;
    for (const bucket of this.#buckets) if (value <= bucket.le) bucket.count++;
  }

  samples(): Sample[] {
    const { name } = this;
    const buckets = [...this.#buckets, { le: '+Inf', count: this.#count }];
    return [
      ...buckets.map(({ le, count }) => ({ metricName: `${name}_bucket`, labels: { le }, value: count })),
      { metricName: `${name}_sum`, value: this.#sum },
      { metricName: `${name}_count`, value: this.#count },
    ];
  }
}
