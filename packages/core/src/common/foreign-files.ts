/** Recognizes the files that file systems and other programs leave in Mendlog's directories. */

const FOREIGN_NAMES: readonly RegExp[] = [
  // Hidden files, such as .DS_Store, ._meta.json, .snapshot and .gitkeep.
  /^\./,
  // The marker files of query engines, such as _SUCCESS. Two kinds of name are excepted: the export of a partition
  // named _x, which is _x.jsonl, and a backup manifest that was renamed to _000007-..., because ignoring it would let a
  // prune delete its chunks.
  /^_(?!.*(\.jsonl$|\d{6}-))/,
  // What a new volume or a network drive holds.
  /^(lost\+found|System Volume Information|\$RECYCLE\.BIN|@eaDir|#recycle|#snapshot)$/i,
  // The files of Windows Explorer.
  /^(Thumbs\.db|desktop\.ini)$/i,
];

/**
 * Whether a relative path names a file or folder left by the file system or another program, or something inside such a
 * folder. Mendlog does not read or change these, and a directory that holds nothing else counts as empty.
 */
export function isForeignFile(path: string): boolean {
  return path.split(/[/\\]/).some((name) => FOREIGN_NAMES.some((pattern) => pattern.test(name)));
}
