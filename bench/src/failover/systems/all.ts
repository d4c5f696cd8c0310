/** The systems, in the order of the table. */
import { etcd } from './etcd.ts';
import { kafka } from './kafka.ts';
import { mendlog } from './mendlog.ts';
import { nats } from './nats.ts';

export const CONTENDERS = [mendlog, nats, etcd, kafka];
