/** The values that the service writes and the page reads. */
import { z } from 'zod';

/** A record of the partition `job.NAME@serial`. */
export const JobEvent = z.object({ text: z.string().max(1000) });
export type JobEvent = z.infer<typeof JobEvent>;

/** The value of a job's key in the partition `progress@serial`. `lastId` is the counter of the last event in it. */
export const Progress = z.object({ events: z.number(), latest: z.string(), lastId: z.number() });
