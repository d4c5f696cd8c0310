/**
 * The state of one partition while a batch is examined. A commit made of several requests usually has several
 * groups per partition; as long as each is above the previous one, they cannot conflict.
 */
export class PartitionBatch {
  number = 0;
  /** The highest counter, among existing records and the batch so far. */
  head = 0;
  /** The highest append key so far, if it came with this batch. */
  appends: { readonly bytes: Uint8Array; readonly at: number } | undefined;
  /** Some group is not above all earlier records. */
  isMixed = false;
  /** Some keys are not new, ascending append keys. */
  keysAreMixed = false;

  begin(number: number, head: number): void {
    this.number = number;
    this.head = head;
    this.appends = undefined;
    this.isMixed = false;
    this.keysAreMixed = false;
  }
}
