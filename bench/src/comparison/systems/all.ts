/** The systems, in the order of the tables. */
import { cassandra } from './cassandra.js';
import { durableStreams } from './durable-streams.js';
import { etcd } from './etcd.js';
import { kafka } from './kafka.js';
import { mendlog } from './mendlog.js';
import { nats } from './nats.js';

export const OTHER_SYSTEMS = [nats, etcd, kafka, cassandra, durableStreams];
export const SYSTEMS = [mendlog, ...OTHER_SYSTEMS];
