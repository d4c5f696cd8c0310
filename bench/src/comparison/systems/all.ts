/** The systems, in the order of the tables. */
import { cassandra } from './cassandra.ts';
import { durableStreams } from './durable-streams.ts';
import { etcd } from './etcd.ts';
import { kafka } from './kafka.ts';
import { mendlog } from './mendlog.ts';
import { nats } from './nats.ts';

export const OTHER_SYSTEMS = [nats, etcd, kafka, cassandra, durableStreams];
export const SYSTEMS = [mendlog, ...OTHER_SYSTEMS];
