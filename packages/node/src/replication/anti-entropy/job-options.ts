/** What may be said of an anti-entropy job beside its partition. */
export interface JobOptions {
  /** Only these replicas, beside the executing one. */
  readonly nodes?: string[] | undefined;
  readonly priority?: number | undefined;
}
