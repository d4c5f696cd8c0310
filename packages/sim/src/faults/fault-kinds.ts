/** The kinds of fault, grouped by what they can destroy. */

export const NETWORK_FAULTS = [
  'partition',
  'one-way partition',
  'connections blocked',
  'client cut off',
  'connections reset',
  'late messages',
  'slow network',
  'slow link',
  'delayed link',
] as const;

/** The faults that lose nothing that is in memory, such as a hint that is not flushed. */
export const DELAYING_FAULTS = [...NETWORK_FAULTS, 'pause', 'slow disk', 'hung disk'] as const;

/** The faults that lose nothing that is flushed. */
export const TRANSIENT_FAULTS = [...DELAYING_FAULTS, 'crash', 'shutdown', 'power cut', 'disk full'] as const;

/** The faults that lose flushed data, after which a node has to recover from the other replicas. */
export const DATA_LOSS_FAULTS = ['disk lost', 'restore', 'rollback', 'corrupt metadata'] as const;

export const FAULT_KINDS = [...TRANSIENT_FAULTS, ...DATA_LOSS_FAULTS, 'corrupt records'] as const;

/** The faults that leave sockets open but useless, or harmful. Only the `reconnection` simulation has them. */
export const SOCKET_FAULTS = ['connections half open', 'wrong address', 'stranger'] as const;

export type FaultKind = (typeof FAULT_KINDS | typeof SOCKET_FAULTS)[number];
