/** Keeps a bounded number of files open, so that they stay readable if they are moved away or deleted. */

const OPEN_FILES_MAX = 256;

interface OpenFile {
  /**
   * How important it is to keep the file open. The lowest is closed first, and among equals the least recently used.
   */
  readonly priority: number;
  close(): void;
}

export class OpenFiles {
  readonly #files = new Set<OpenFile>();

  /** Notes the use of a file, and closes another if there are too many. */
  use(file: OpenFile): void {
    this.#files.delete(file);
    if (this.#files.size >= OPEN_FILES_MAX)
      [...this.#files].reduce((lowest, other) => (other.priority < lowest.priority ? other : lowest)).close();
    this.#files.add(file);
  }

  remove(file: OpenFile): void {
    this.#files.delete(file);
  }
}
