/** Recent queries and examples of the syntax, below the form. */
import { visible } from '../../records/highlight.ts';
import { type Address, hashOf } from '../address.ts';
import { recentQueries } from './recent-queries.ts';

const EXAMPLES = [
  ['timeout', 'a whole word, in any case'],
  ['"card declined"', 'a phrase'],
  ['conn*', 'words that start with conn'],
  ['_level:>=warn', 'warnings and worse, in any format'],
  ['req.method:GET', 'a word in a field'],
  ['host:=api-1', 'a field with exactly this value'],
  ['status:>=500 took:>1s', 'comparisons'],
  ['status:5xx client:10.0.0.0/8', 'a class of statuses, a network'],
  ['(a OR b) NOT c', 'operators; AND is implied'],
  ['/5\\d\\d/', 'a regular expression'],
  ['* | top 10 by (path)', 'the most frequent values'],
  ['* | stats by (_time:1m, status) count()', 'a table or chart over time'],
  ['* | sort by (_time)', 'oldest first'],
  ['panic | stream_context before 2 after 5', 'the lines around each match'],
];

export function Help({ address }: { address: Address }) {
  const recent = recentQueries();
  return (
    <div class="help">
      <details>
        <summary class="hint">Recent queries</summary>
        {recent.length === 0 && <p class="hint">None yet.</p>}
        <ul>
          {recent.map((query) => (
            <li key={query}>
              <a class="value" href={hashOf({ ...address, query })}>
                {visible(query)}
              </a>
            </li>
          ))}
        </ul>
      </details>
      <details>
        <summary class="hint">Query syntax</summary>
        <dl>
          {EXAMPLES.map(([example, meaning]) => (
            <div key={example}>
              <dt>{meaning}</dt>
              <dd class="value">{example}</dd>
            </div>
          ))}
        </dl>
      </details>
    </div>
  );
}
