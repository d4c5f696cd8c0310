/** The rule for files that file systems and other programs leave in Mendlog's directories. */

const FOREIGN_NAMES: readonly RegExp[] = [
  // Hidden files, such as .DS_Store, ._meta.json, .snapshot and .gitkeep.
  /^\./,
  // The markers of query engines, such as _SUCCESS. Not the export of a partition named _x, which is _x.jsonl, nor a
  // backup's manifest that was renamed to _000007-..., whose chunks a prune would delete.
  /^_(?!.*(\.jsonl$|\d{6}-))/,
  // What a new volume or a network drive holds.
  /^(lost\+found|System Volume Information|\$RECYCLE\.BIN|@eaDir|#recycle|#snapshot)$/i,
  // The files of Windows Explorer.
  /^(Thumbs\.db|desktop\.ini)$/i,
];

/**
 * Whether a relative path names such a file or folder, or something inside such a folder. Mendlog does not read or
 * change them, and a directory that holds nothing else counts as empty.
 */
export function isForeignFile(path: string): boolean {
  return path.split(/[/\\]/).some((name) => FOREIGN_NAMES.some((pattern) => pattern.test(name)));
}
