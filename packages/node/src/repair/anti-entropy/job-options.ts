export interface JobOptions {
  /** Compare only with these replicas, in addition to the one that runs the job. */
  readonly nodes?: string[] | undefined;
  readonly priority?: number | undefined;
}
