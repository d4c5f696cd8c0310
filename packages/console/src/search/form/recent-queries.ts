/** The last queries of this browser. If its storage is disabled or full, there are none. */
const KEY = 'mendlog-queries';
const QUERIES_MAX = 20;

export function recentQueries(): string[] {
  try {
    const stored: unknown[] = JSON.parse(localStorage.getItem(KEY) ?? '[]');
    return stored.filter((query) => typeof query === 'string');
  } catch {
    return [];
  }
}

export function rememberQuery(query: string): void {
  if (query.trim() !== '') store([...new Set([query.trim(), ...recentQueries()])].slice(0, QUERIES_MAX));
}

/**
 * Clears the recent queries at sign-out. They can contain values from logs that the next user may not be allowed to
 * read.
 */
export function forgetQueries(): void {
  store([]);
}

function store(queries: readonly string[]): void {
  try {
    localStorage.setItem(KEY, JSON.stringify(queries));
  } catch {
    // Searching works without the recent queries.
  }
}
