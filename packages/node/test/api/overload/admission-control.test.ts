// Admission control: limits on work in flight, and the order in which calls are shed.

import { describe, expect, test } from 'vitest';
import { AdmissionControl } from '../../../src/api/overload/admission-control.ts';
import { API } from '../../../src/process/all-calls.ts';

const OVERLOADED = expect.objectContaining({ code: 'OVERLOADED', details: { retryAfterMs: 50 } });

const declarationOf = (path: string) => API.declarations.get(path) ?? expect.unreachable(path);

function gateOf() {
  return new AdmissionControl({ callsMax: 8, bytesMax: 800 });
}

/** How many calls of the path are let in. */
function fill(gate: AdmissionControl, path: string, bytes = 1): number {
  for (let calls = 0; ; calls++) {
    try {
      gate.enter(declarationOf(path), bytes);
    } catch (thrown) {
      expect(thrown).toEqual(OVERLOADED);
      return calls;
    }
  }
}

describe('admission control', () => {
  test('admission control: sheds replay first, then clients, then peers, and never heartbeats (calls)', () => {
    const gate = gateOf();
    expect(fill(gate, 'peer.replay')).toBe(4);
    expect(fill(gate, 'batches.write')).toBe(2);
    expect(fill(gate, 'peer.store')).toBe(2);
    gate.enter(declarationOf('peer.heartbeat'), 1);
    expect([gate.calls, gate.refused]).toEqual([9, 3]);
    gate.leave(1);
    gate.leave(1);
    expect(fill(gate, 'peer.store')).toBe(1);
  });

  test('admission control: the same order applies to request bytes', () => {
    const gate = gateOf();
    expect(fill(gate, 'peer.replay', 200)).toBe(2);
    expect(fill(gate, 'records.append', 100)).toBe(2);
    expect(fill(gate, 'peer.keys', 100)).toBe(2);
    gate.leave(100);
    expect(fill(gate, 'peer.keys', 101)).toBe(0);
    expect(fill(gate, 'peer.keys', 100)).toBe(1);
  });
});
