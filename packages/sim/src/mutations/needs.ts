/** Conditions on scenarios, with which the search for a mutation skips most seeds. */
import type { LastingFaultKind } from '../degraded/degradation.ts';
import type { FaultKind } from '../faults/fault-kinds.ts';
import type { Scenario } from '../scenario.ts';

type Condition = (scenario: Scenario) => boolean;

export function all(...conditions: Condition[]): Condition {
  return (scenario) => conditions.every((condition) => condition(scenario));
}

/** Matches scenarios with at least six faults, of all these kinds and at most one other. */
export function faults(...kinds: FaultKind[]): Condition {
  return ({ faultKinds, faults: count }) =>
    count >= 6 && faultKinds.length <= kinds.length + 1 && kinds.every((kind) => faultKinds.includes(kind));
}

export function lasting(kind: LastingFaultKind): Condition {
  return ({ degradation }) => degradation?.kind === kind;
}

export function healing(how: Scenario['healing']): Condition {
  return (scenario) => scenario.healing === how;
}

export function epilogue(which: Scenario['epilogue']): Condition {
  return (scenario) => scenario.epilogue === which;
}

const threeNodes: Condition = ({ nodeIds, node }) => nodeIds.length === 3 && node.replicationFactor === 3;
export const twoCoordinators: Condition = (scenario) => scenario.blocked.length > 0 && threeNodes(scenario);
export const busy: Condition = (scenario) =>
  scenario.thinkMsMax <= 80 && scenario.blocked.length === 0 && threeNodes(scenario);
export const impatient: Condition = ({ clientTimeoutMs }) => clientTimeoutMs < 300;
export const purges: Condition = ({ node }) => node.tombstones?.purgeIntervalMs === 150;
export const scans: Condition = ({ hasScans }) => hasScans;
export const noScans: Condition = ({ hasScans }) => !hasScans;
export const tokens: Condition = ({ node }) => node.access === 'tokens';
export const wrongClocks: Condition = (scenario) => scenario.wrongClocks.length > 0;
export const manyKeys: Condition = ({ keys }) => keys.length > 3;
export const noLoss: Condition = ({ members }) => members?.factorMin === 1;
