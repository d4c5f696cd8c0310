/** Charges responses and the output of long-lived connections to their account until they are sent. */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { ResponseAccount, ResponseSink } from '../overload/response-budget.ts';

/** Calls back when the output written so far has left the process. A closed connection need not call back. */
type WhenSent = (sent: () => void) => void;

export function socketSink(stream: Duplex, account: ResponseAccount): ResponseSink {
  return sinkOf(account, (sent) => {
    if (stream.writableLength === 0) sent();
    // An empty write completes after all earlier ones.
    else if (stream.writable) stream.write('', sent);
  });
}

/** Returns the sink for a stream of server-sent events, which tRPC queues until the response has drained. */
export function eventStreamSink(response: ServerResponse, account: ResponseAccount): ResponseSink {
  const waiting: (() => void)[] = [];
  const check = () => {
    if (!response.writableNeedDrain) for (const sent of waiting.splice(0)) sent();
  };
  for (const event of ['drain', 'close']) response.on(event, () => systemRuntime.setImmediate(check));
  return sinkOf(account, (sent) => {
    waiting.push(sent);
    check();
  });
}

function sinkOf(account: ResponseAccount, whenSent: WhenSent): ResponseSink {
  /** Bytes held in this event-loop iteration. */
  let newBytes = 0;
  const releaseWhenSent = () => {
    const bytes = newBytes;
    newBytes = 0;
    whenSent(() => account.release(bytes));
  };
  return {
    expectRoom: account.expectRoom,
    charge(bytes) {
      account.charge(bytes);
      if (newBytes === 0) systemRuntime.setImmediate(releaseWhenSent);
      newBytes += bytes;
    },
  };
}

/** Charges HTTP responses to their connection's account until they are sent. */
export class HttpResponseAccounts {
  readonly #open: (socket: Socket) => ResponseAccount;
  readonly #accounts = new WeakMap<Socket, ResponseAccount>();

  /** `open` returns an account that closes with the socket. */
  constructor(open: (socket: Socket) => ResponseAccount) {
    this.#open = open;
  }

  accountOf({ req: { socket } }: ServerResponse): ResponseAccount {
    return this.#accounts.getOrInsertComputed(socket, () => this.#open(socket));
  }

  /**
   * Returns a sink that charges a response to its connection's account until the response closes. `copies` is how many
   * copies of the response are in memory while it is being sent.
   */
  sinkOf(response: ServerResponse, copies: number): ResponseSink {
    const account = this.accountOf(response);
    let heldBytes = 0;
    let isClosed = false;
    response.on('close', () => {
      isClosed = true;
      account.release(heldBytes);
    });
    return {
      expectRoom: (bytes) => account.expectRoom(bytes * copies),
      charge(bytes) {
        if (isClosed) return;
        heldBytes += bytes * copies;
        account.charge(bytes * copies);
      },
    };
  }
}
