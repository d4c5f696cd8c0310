/** Scripts of serial partitions: an owner that is replaced between two of its steps, and requests that arrive late. */
import { MendlogError, toMendlogError, type Version } from '@mendlog/core';
import { ballotsOf } from '@mendlog/core/extensions';
import type { SerialRequest } from '../invariants/serial-call.ts';
import { HEALING_CALLS, refuseRecords } from './replica-steps.ts';
import { type CallName, required, type ScriptedCluster, type Scripts } from './scripted-cluster.ts';
import {
  append,
  clientOf,
  expectOk,
  holdMentions,
  IDLE_MS,
  pretendPreviousRelease,
  proposeToC,
  put,
  refusePublishing,
  releaseToPropose,
  SERIAL,
  STORES,
  startRivals,
  startSerial,
  TIMEOUT_MS,
  TRIMMED_SERIAL,
} from './serial-steps.ts';

export const SERIAL_SCRIPTS: Scripts = {
  async 'a proposal that arrives after a takeover never reaches the partition'(world) {
    const { s, atA, atB, end } = await startRivals(world);
    const held = holdMentions(s, 'requests', STORES, 'late');
    const late = atA.write(put('key', 'late'));
    await s.until('the proposal is held', () => held.count > 0);
    await expectOk(atB.write(put('key', 'new')));
    held.release();
    await late;
    await end();
  },

  async 'beside the previous release, an owner confirms its ballot after it has proposed'(world) {
    const { s, atA, atB, end } = await startRivals(world);
    await pretendPreviousRelease(s);
    s.expect('I16', (await atA.write(append('mixed'))).outcome === 'ok', 'a mixed cluster takes no write');
    const held = holdMentions(s, 'requests', ['peer.store', 'peer.propose'], 'late');
    const late = atA.write(put('key', 'late'));
    await s.until('the proposal is held', () => held.count > 0);
    await expectOk(atB.write(put('key', 'new')));
    held.release();
    await late;
    await end();
  },

  async 'a proposal that arrives after a clean-up stays hidden'(world) {
    const { s, atA, atB, end } = await startRivals(world);
    await pretendPreviousRelease(s);
    const held = holdMentions(s, 'responses', ['peer.keys'], 'slow-key');
    const late = atA.write({ writes: [{ key: 'slow-key', value: 'late', expected: null }] });
    await s.until('the evaluation is held', () => held.count > 0);
    await expectOk(atB.write(put('key', 'new')));
    await s.sleep(IDLE_MS);
    // a learns the register's counters, so that its proposal outranks the deletion of its state.
    s.intercept('bc', HEALING_CALLS, (serve) => serve());
    await s.repair('a', ballotsOf(SERIAL));
    await s.sleep(300);
    await releaseToPropose(s, held, 'late');
    await late;
    await end();
  },

  async 'writes that a head has settled never appear'(world) {
    const { s, atA, atB, end } = await startRivals(world, { clientTimeoutMs: 500 });
    const held = holdMentions(s, 'requests', STORES, 'proposed');
    const proposed = atA.write(put('key', 'proposed'));
    await s.until('the proposal is held', () => held.count > 0);
    await Promise.all([proposed, atA.write(put('other', 'queued'))]);
    await s.sleep(600);
    required(await atB.head(), 'the head is not known');
    const next = atA.write(append('next'));
    await s.sleep(100);
    held.release();
    await expectOk(next);
    await end();
  },

  async 'a replaced owner reports neither its old head nor that its proposal was refused'(world) {
    const rivals = await startRivals(world);
    const { atA, atB, end } = rivals;
    await expectOk(atB.write(put('key', 'first')));
    required(await atA.head(), 'a has not taken over');
    const { proposed, release } = await proposeToC(rivals);
    required(await atB.head(), 'b has not taken over');
    release();
    await proposed;
    await end();
  },

  async 'an owner that shuts down learns the outcome of its proposal from a busy successor'(world) {
    const rivals = await startRivals(world);
    const { s, atB } = rivals;
    const { proposed, release } = await proposeToC(rivals);
    await expectOk(atB.write(append('at b')));
    // b gets a write during each takeover of a.
    const { incarnation } = s.node('a').replica;
    s.intercept('bc', ['peer.accept'], async (serve, { claims }: { claims: { ballot: Version }[] }) => {
      if (claims[0]?.ballot.origin === incarnation) await atB.write(append(atB.newValue()));
      return await serve();
    });
    const stopped = s.stop('a', 'shutDown', 500);
    release();
    s.expect('I32', (await proposed).outcome === 'ok', 'a graceful shutdown fails a write');
    await stopped;
    s.checkHistories();
  },

  async 'a takeover completes a batch with its idempotency keys'(world) {
    const { s, atA, atB, end } = await startRivals(world);
    const held = holdMentions(s, 'responses', STORES, 'proposed');
    const request = { ...put('key', 'proposed'), idempotencyKey: 'once' };
    const leaving = new AbortController();
    const first = atA.write(request, { signal: leaving.signal });
    await s.until('b and c have the proposal', () => held.count >= 2);
    leaving.abort(new MendlogError('CONNECTION_LOST', 'the caller has given up'));
    await first;
    await s.stop('a', 'crash', 0);
    held.release();
    await expectOk(atB.repeat(request));
    await s.start('a', 1000);
    await end();
  },

  async 'no write, trim or head passes a batch that only one replica has'(world) {
    const { s, atA, atB, end } = await startRivals(world, { partitions: [TRIMMED_SERIAL] });
    const endRefusal = refusePublishing(s, 'bc', 'unpublished');
    const writes = [1, 2, 3].map((i) => ({ key: `key${i}`, value: `unpublished${i}` }));
    const first = atA.lastHead + 1;
    required((await atA.write({ writes })).outcome === 'unknown', 'the batch was published');
    await atA.write(append('next'));
    await Promise.allSettled([atA.partition.trim(first)]);
    await atA.head();
    endRefusal();
    required(await atB.scan(), 'the scan has failed');
    await end();
  },

  async 'a first attempt that arrives after its retry is not appended again'(world) {
    const { s, client } = await startSerial(world);
    const deliver = delayNext(s, 'batches.writeAll');
    await expectOk(client.write(append('twice')));
    await deliver();
    await s.checkAll();
  },

  async 'a write that got a conflict is not stored by its delayed first send'(world) {
    const { s, client } = await startSerial(world);
    await expectOk(client.write(put('key', 'taken')));
    const deliver = delayNext(s, 'batches.writeAll');
    const write = client.write({
      writes: [{ key: 'key', value: 'late', expected: null }],
      idempotencyKey: 'once',
    });
    await s.sleep(TIMEOUT_MS / 2);
    await expectOk(clientOf(s, 2).write(put('key', null)));
    await deliver();
    await write;
    await s.checkAll();
  },

  async 'a modify whose reply is lost finds its write at the next owner, although the key has changed'(
    world,
  ) {
    const { s, atA, atB, end } = await startRivals(world);
    const alsoAtA = clientOf(s, 3, 'a');
    for (const idleMs of [0, IDLE_MS]) {
      required(await atA.head(), 'a has not taken over');
      const stop = s.intercept('a', ['batches.writeAll'], async (serve) => {
        stop();
        await serve();
        await expectOk(alsoAtA.write(append(alsoAtA.newValue())));
        await s.sleep(idleMs);
        await expectOk(atB.write(put('key', atB.newValue())));
        throw new MendlogError('CONNECTION_LOST', 'a gateway has lost the reply: the outcome is unknown');
      });
      if ((await atA.modify('key')) !== 'ok') world.violated('I41', 'one lost reply fails a modify()');
    }
    await end();
  },

  async 'a refused creation leaves the register and the idempotency keys'(world) {
    const { s, client } = await startSerial(world);
    const stop = s.intercept('a', ['batches.writeAll'], async (serve) => {
      stop();
      await serve();
      await s.sleep(IDLE_MS);
      const creating = s.connect('operator', 'a').createPartition(SERIAL, { replicationFactor: 3 });
      const code = await creating.then(String, (thrown) => toMendlogError(thrown).code);
      required(code === 'PARTITION_EXISTS', `the creation ends with ${code}`);
      throw new MendlogError('CONNECTION_LOST', 'a gateway has lost the reply: the outcome is unknown');
    });
    s.expect('I41', (await client.modify('key')) === 'ok', 'one lost reply fails a modify()');
    await s.checkAll();
  },

  async 'a proposal that arrives after a drop has removed the register stays hidden'(world) {
    const { s, atA, atB, end } = await startRivals(world, { partitions: [TRIMMED_SERIAL] });
    await pretendPreviousRelease(s);
    const held = holdMentions(s, 'responses', ['peer.keys'], 'slow-key');
    const late = atA.write({ writes: [{ key: 'slow-key', value: 'late', expected: null }] });
    await s.until('the evaluation is held', () => held.count > 0);
    await expectOk(atB.write(put('slow-key', 'new')));
    await atB.partition.drop();
    const register = ballotsOf(TRIMMED_SERIAL);
    s.intercept('bc', HEALING_CALLS, (serve) => serve());
    await s.repair('a', register);
    await s.until('a has removed the register', () => s.machine('a').disk.flushed.trimmedTo(register) > 0);
    await releaseToPropose(s, held, 'late');
    await late;
    await expectOk(atA.write(append('next')));
    await end();
  },

  async 'an abandoned write does not replace the next one, whether either is plain or atomic'(world) {
    const { s, client } = await startSerial(world);
    const plain = (): SerialRequest => put('key', client.newValue());
    const atomic = (): SerialRequest => ({
      writes: [...plain().writes, ...append(client.newValue()).writes],
    });
    for (const [abandoned, next] of [
      [atomic, plain],
      [plain, atomic],
    ] as const) {
      const deliver = delayNext(s, 'batches.writeAll');
      required((await client.write(abandoned())).outcome === 'unknown', 'the late write has an outcome');
      await expectOk(client.write(next()));
      await deliver();
    }
    await s.checkAll();
  },

  async 'a write at ALL that its batch replaces still needs every replica'(world) {
    const { s, client } = await startSerial(world);
    const endRefusal = refuseRecords(s, 'c');
    const twice = (value: string): SerialRequest => ({
      writes: [...put('x', `x${value}`).writes, ...put('y', `y${value}`).writes],
    });
    await Promise.all([client.write(twice('1'), { consistency: 'ALL' }), expectOk(client.write(twice('2')))]);
    endRefusal();
    await s.repair('a', SERIAL);
    s.checkHistories();
  },
};

/** Has a answer its next call with an unknown outcome. Returns a function that serves the call after all. */
function delayNext(s: ScriptedCluster, call: CallName): () => Promise<unknown> {
  let delayed: (() => Promise<unknown>) | undefined;
  const end = s.intercept('a', [call], (serve) => {
    delayed = serve;
    end();
    return Promise.reject(
      new MendlogError('CONNECTION_LOST', 'a gateway has lost the call: the outcome is unknown'),
    );
  });
  return () => required(delayed, 'no call was delayed')();
}
