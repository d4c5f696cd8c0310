/// <reference lib="dom" />
/** Shows the events of the job in `?job=`, and the progress of all jobs. After a reload it fetches only what is new. */
import { createClient } from 'mendlog/browser';
import { JobEvent, Progress } from './schemas.ts';

const client = createClient({ url: `${location.origin}/logs` });
const patienceMs = Number.POSITIVE_INFINITY;

function addItem(list: string, text: string): Element {
  const item = Object.assign(document.createElement('li'), { textContent: text });
  document.querySelector(list)?.append(item);
  return item;
}

async function showEvents(job: string): Promise<void> {
  // The cursor is stored together with what it has led to.
  const seen: { texts: string[]; cursor: string; lastId: number } = JSON.parse(
    sessionStorage.getItem(job) ?? '{ "texts": [], "cursor": "start", "lastId": 0 }',
  );
  for (const text of seen.texts) addItem('#events', text);
  const events = client.partition(job, { schema: JobEvent });
  for await (const { value, cursor, id, deleted } of events.tail({ from: seen.cursor, patienceMs })) {
    // If a node has failed meanwhile, a cursor can repeat events.
    if (deleted || id <= seen.lastId) continue;
    addItem('#events', value.text);
    seen.texts.push(value.text);
    sessionStorage.setItem(job, JSON.stringify({ texts: seen.texts, cursor, lastId: id }));
  }
}

async function showProgress(): Promise<void> {
  const items = new Map<string | undefined, Element>();
  const progress = client.partition('progress@serial', { schema: Progress });
  for await (const { key, value, deleted } of progress.tail({ from: 'start', patienceMs })) {
    if (deleted) continue;
    const item = items.get(key) ?? addItem('#progress', '');
    item.textContent = `${key}: ${value.events} events, last ${value.latest}`;
    items.set(key, item);
  }
}

const job = new URLSearchParams(location.search).get('job') ?? 'first';
await Promise.all([showEvents(`job.${job}@serial`), showProgress()]);
