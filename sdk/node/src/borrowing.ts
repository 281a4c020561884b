import { callAsync } from './bridge';
import { type Cancellation, type Options, settings } from './options';

/** A borrowed seat, or the permit of a machine that was activated without a network. */
export interface Loan {
  /** The session's name, or the activation's id. */
  session: string;
  product: string;
  plan: string;
  /** An endless permit has no end. */
  until?: Date;
  /** After `seat.borrow`: the meters that will fail during the loan, because this computer holds nothing of them. */
  unavailableMeters: string[];
}

/** Borrows a seat for a machine without a network, or activates one. */
export class Borrowing {
  readonly #settings: Record<string, unknown>;

  /** Use the options with which you acquire the seat. */
  constructor(options: Options = {}) {
    this.#settings = settings(options);
  }

  /** The request that the user enters in the portal. */
  request(): Promise<string> {
    return callAsync('borrow_request', this.#settings);
  }

  /** Verifies and stores the file that answers the request. */
  importFile(path: string): Promise<Loan> {
    return callAsync('borrow_import', { ...this.#settings, path });
  }

  /** The loan that is valid now. */
  current(): Promise<Loan | undefined> {
    return callAsync('borrow_current', this.#settings);
  }

  /** Ends all loans on this machine. Resolves to their return codes, which the server needs to free the seats. */
  returnAll(): Promise<string[]> {
    return callAsync('borrow_return', this.#settings);
  }

  /**
   * Sends a loan's return code to the server. Resolves to `false` if the server has no such loan. A permit's return
   * code is entered in the portal instead.
   */
  sendReturnCode(code: string, { signal }: Cancellation = {}): Promise<boolean> {
    return callAsync('borrow_send', { ...this.#settings, code }, signal);
  }
}
