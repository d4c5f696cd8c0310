export { type ClusterOptions, startCluster, type TestCluster } from './cluster.ts';
export type { TestNode, TestNodeOptions } from './cluster-node.ts';
export type { NodeState } from './network.ts';
