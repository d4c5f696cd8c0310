// The checked-in dashboards, their panels, and their queries as Grafana would send them.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const FOLDER = resolve(import.meta.dirname, '../../../ops/grafana/dashboards');

export interface Panel {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly description?: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly targets?: readonly Target[];
}

export interface Target {
  readonly refId: string;
  readonly expr: string;
  readonly legendFormat: string;
  readonly instant: boolean;
  readonly datasource: { readonly type: string; readonly uid: string };
}

export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly Panel[];
  readonly templating: {
    readonly list: readonly { readonly name: string; readonly type: string; readonly definition?: string }[];
  };
}

export function readDashboards(): Dashboard[] {
  return readdirSync(FOLDER)
    .filter((name) => name.endsWith('.json'))
    .sort()
    .map((name) => JSON.parse(readFileSync(join(FOLDER, name), 'utf8')));
}

/** Replaces `$name` and `${name}`, but not PromQL's `$1`. Throws on a variable that Grafana would leave unresolved. */
export function substituted(expression: string, variables: Readonly<Record<string, string>>): string {
  return expression.replace(/\$\{?([a-z_]\w*)\}?/gi, (_, name: string) => {
    const value = variables[name];
    if (value === undefined) throw new Error(`${expression}: there is no variable $${name}`);
    return value;
  });
}

/** The labels that a legend names. */
export function legendLabels(legend: string): string[] {
  return [...legend.matchAll(/\{\{(\w+)\}\}/g)].map(([, label]) => label ?? '');
}
