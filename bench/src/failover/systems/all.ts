/** The systems, in the order of the table. */
import { etcd } from './etcd.js';
import { kafka } from './kafka.js';
import { mendlog } from './mendlog.js';
import { nats } from './nats.js';

export const CONTENDERS = [mendlog, nats, etcd, kafka];
