/**
 * Merges the Prometheus output of several nodes. Samples already carry a node label, but each metric family
 * must appear under a single HELP and TYPE, so they are regrouped by family.
 */

interface Family {
  readonly head: string[];
  readonly samples: string[];
}

export function mergeMetricsTexts(texts: readonly string[]): string {
  const families = new Map<string, Family>();
  for (const text of texts) {
    let current: Family | undefined;
    for (const line of text.split('\n')) {
      if (line === '') continue;
      const comment = /^# (?:HELP|TYPE) (\S+)/.exec(line);
      if (comment === null) {
        current?.samples.push(line);
        continue;
      }
      current = families.getOrInsert(comment[1] ?? '', { head: [], samples: [] });
      if (!current.head.includes(line)) current.head.push(line);
    }
  }
  return [...families.values()].map(({ head, samples }) => `${[...head, ...samples].join('\n')}\n`).join('');
}
