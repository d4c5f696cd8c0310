/**
 * Who greets this node with a heartbeat, and may be its peer: a node that it was given, in the only process of that id, under
 * a layout that goes with its own. Whoever is refused does not count this node as alive, and so gets no quorum with it.
 *
 * Two processes with one id, by a mistyped id or a copied folder, look like one whose store changes with each heartbeat.
 * The one that answers at the address that this node was given is the right one. It is asked anew when another process
 * greets: one that has ended, and is started again or replaced, does not answer, and the new one is let in at once.
 */
import { type ClusterLayout, layoutChange, layoutText, MendlogError } from '@mendlog/core';
import type { Log } from '../../common/log.js';
import type { HeartbeatRequest } from '../protocol/heartbeat.js';
import type { Peers } from './peer-liveness.js';

export interface AdmissionOptions {
  readonly peers: Peers;
  /** Of this node, as it tells it others. */
  readonly process: string;
  readonly layout: ClusterLayout;
  readonly log: Log;
}

/** A process that does not answer within this time is taken for one that has ended. */
const ANSWER_MS = 250;
const LINES_MAX = 100;

export class Admission {
  readonly #options: AdmissionOptions;
  /** The process that last answered at each peer's address. */
  readonly #processes = new Map<string, string | undefined>();
  /** What was said, so that it is said once. */
  readonly #said = new Set<string>();

  constructor(options: AdmissionOptions) {
    this.#options = options;
    options.peers.onHeartbeat((nodeId, { process }) => this.#processes.set(nodeId, process));
  }

  /** Rejects with BAD_CONFIG, whose `details.refused` says for what. */
  async expectPeer(greeting: HeartbeatRequest): Promise<void> {
    const { peers, process } = this.#options;
    const { node } = greeting;
    if (node === peers.self) {
      // The address of a peer may lead a node to itself: the answer tells it.
      if (greeting.process === undefined || greeting.process === process) return;
      throw this.#twin(greeting);
    }
    // One that is alone serves a second node without knowing it: what it acknowledges is read by both.
    if (!peers.nodeIds.includes(node) && peers.nodeIds.length > 1)
      throw this.#refusal(
        'stranger',
        `${node} is none of the nodes that ${peers.self} was started with: start ${peers.self} with it, or stop it`,
      );
    this.#compareLayouts(greeting);
    await this.#expectOnlyOne(greeting);
  }

  #compareLayouts({ node, layout }: HeartbeatRequest): void {
    const own = this.#options.layout;
    const change = layout === undefined ? 'none' : layoutChange(layout, own);
    if (layout === undefined || change === 'none') return;
    const { self } = this.#options.peers;
    const what = `${node} was started with ${layoutText(layout)}, and ${self} with ${layoutText(own)}`;
    if (change === 'unsafe')
      throw this.#refusal('layout', `${what}: they would look for records in different places`);
    this.#say(`${what}: give all nodes the same`);
  }

  async #expectOnlyOne(greeting: HeartbeatRequest): Promise<void> {
    const { peers } = this.#options;
    const { node, process } = greeting;
    const known = this.#processes.get(node);
    if (process === undefined || known === undefined || known === process || !peers.isAlive(node)) return;
    const other = await this.#processAt(node);
    if (other !== undefined && other !== process) throw this.#twin(greeting);
  }

  #twin({ node, at = 'an unknown address' }: HeartbeatRequest): MendlogError {
    const { peers } = this.#options;
    const message =
      `${node} is there twice: at ${peers.urlOf(node)}, and at ${at}, which ${peers.self} refuses: ` +
      'stop one of them, or give it an id and a folder of its own';
    return this.#refusal('twin', message);
  }

  async #processAt(nodeId: string): Promise<string | undefined> {
    try {
      const { heartbeat } = this.#options.peers.connectionTo(nodeId).call.peer;
      return (await heartbeat.query({}, { timeoutMs: ANSWER_MS })).process;
    } catch {
      return undefined;
    }
  }

  #refusal(refused: RefusedFor, message: string): MendlogError {
    this.#say(message);
    return new MendlogError('BAD_CONFIG', message, { details: { refused } });
  }

  #say(line: string): void {
    if (this.#said.has(line) || this.#said.size >= LINES_MAX) return;
    this.#said.add(line);
    this.#options.log.warn(line);
  }
}

/** What a node is refused for as a peer. */
export type RefusedFor = 'stranger' | 'layout' | 'twin';
