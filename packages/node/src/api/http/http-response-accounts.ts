/** Charges HTTP responses to their connection's account until they are sent. */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { ResponseAccount, ResponseSink } from '../overload/response-budget.ts';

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
