/**
 * Counters and histograms that work without prom-client. They count from startup, while prom-client is loaded only by
 * the first scrape, if there ever is one. Loading it at once would add a fifth to the time that importing
 * Mendlog takes.
 */

type Labels = Readonly<Record<string, string | number>>;

interface Sample {
  readonly metricName?: string;
  readonly labels: Labels;
  readonly value: number;
}

export interface Tally {
  readonly description: { readonly name: string; readonly help: string; readonly type: string };
  samples(): Sample[];
}

export class Counter<Label extends string> implements Tally {
  readonly description: Tally['description'];
  readonly #labelNames: readonly Label[];
  readonly #series = new Map<string, { readonly labels: Labels; value: number }>();

  constructor(name: string, help: string, labelNames: readonly Label[]) {
    this.description = { name, help, type: 'counter' };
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

export class Histogram implements Tally {
  readonly description: Tally['description'];
  readonly #buckets: readonly { readonly le: number; count: number }[];
  #sum = 0;
  #count = 0;

  constructor(name: string, help: string, bounds: readonly number[]) {
    this.description = { name, help, type: 'histogram' };
    this.#buckets = bounds.map((le) => ({ le, count: 0 }));
  }

  observe(value: number): void {
    this.#sum += value;
    this.#count++;
    for (const bucket of this.#buckets) if (value <= bucket.le) bucket.count++;
  }

  samples(): Sample[] {
    const { name } = this.description;
    const buckets = [...this.#buckets, { le: '+Inf', count: this.#count }];
    return [
      ...buckets.map(({ le, count }) => ({ metricName: `${name}_bucket`, labels: { le }, value: count })),
      { metricName: `${name}_sum`, labels: {}, value: this.#sum },
      { metricName: `${name}_count`, labels: {}, value: this.#count },
    ];
  }
}
