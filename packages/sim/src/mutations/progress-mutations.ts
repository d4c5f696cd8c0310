/** Planted bugs that stall a cluster during one lasting fault, or after a fault of the network. */
import type { Scenario } from '../scenario.ts';
import { foundBy, type Mutation } from './mutation.ts';
import { lasting } from './needs.ts';

const shortPauses = ({ degradation }: Scenario): boolean => degradation?.pausesBriefly === true;

export const PROGRESS_MUTATIONS: readonly Mutation[] = [
  ...foundBy({ simulation: 'degraded', invariants: ['I24'] }, [
    {
      name: 'first-live-replica-coordinates',
      breaks: 'a replica coordinates although it cannot reach a quorum',
      change: { value: 'replicas.find((nodeId) => cluster.isAlive(nodeId))' },
      needs: lasting('cannot dial out (refused)'),
    },
    {
      name: 'hung-disk-unnoticed',
      breaks: 'a node whose disk hangs does not step aside',
      change: { value: 'false' },
      needs: lasting('hung disk'),
    },
    {
      name: 'send-window-ignored',
      breaks: 'heartbeats queue behind all the data on a slow link',
      change: { condition: 'false' },
      needs: lasting('slow link (hints)'),
    },
    {
      name: 'client-waits-for-frozen-node',
      breaks: 'a client waits for its timeout when its node freezes',
      change: { statement: '' },
      needs: (scenario) => lasting('frozen node')(scenario) && !scenario.degradation?.pausesBriefly,
    },
  ]),
  ...foundBy({ simulation: 'degraded', invariants: ['I32'] }, [
    {
      name: 'put-abandoned-on-suspicion',
      breaks: 'a client fails its puts in flight when their node pauses',
      change: { value: 'true' },
      needs: shortPauses,
    },
    {
      name: 'forwarded-put-abandoned',
      breaks: 'a node fails the puts that it has forwarded when their coordinator pauses',
      change: { value: 'true' },
      needs: shortPauses,
    },
    {
      name: 'later-put-overtakes',
      breaks: 'a put that has waited out a pause replaces a later put of its client',
      change: { condition: 'true' },
      needs: shortPauses,
    },
  ]),
  ...foundBy({ simulation: 'reconnection', invariants: ['I28'] }, [
    {
      name: 'addressee-unchecked',
      breaks: 'a heartbeat goes to whichever node has the address of the peer',
      change: { condition: 'false' },
    },
    {
      name: 'silent-socket-kept',
      breaks: 'a client keeps a socket that has gone silent',
      change: { condition: 'false' },
    },
    {
      name: 'idle-socket-unwatched',
      breaks: 'only a call reveals that a socket is dead',
      change: { condition: 'false' },
    },
    {
      name: 'cut-off-node-kept',
      breaks: 'a client behind a load balancer stays with a node that has no quorum',
      change: { condition: 'false' },
    },
  ]),
  ...foundBy({ simulation: 'reconnection', invariants: ['I17'] }, [
    {
      name: 'stranger-trusted',
      breaks: "a client writes to another cluster's node that has a member's address",
      change: { condition: 'true' },
    },
    {
      name: 'stranger-believed',
      breaks: 'a node believes the heartbeats of another cluster whose member had its address',
      change: { condition: 'true' },
    },
  ]),
  {
    name: 'wrong-node-kept',
    breaks: 'a connection stays with the wrong node after its name is right again',
    change: { condition: 'false' },
    simulation: 'reconnection',
    invariants: ['I2', 'I16', 'I28'],
  },
];
