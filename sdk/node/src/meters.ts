import { call, callAsync } from './bridge';

type Call = (name: string, members: Record<string, unknown>) => unknown;

/** The balance of a meter. */
export interface Balance {
  name: string;
  /** Whether the meter has no limit. It then has no `allowance` and no `left`. */
  unlimited: boolean;
  /** The amount for each period. */
  allowance?: number;
  /** What all computers have used in this period. */
  used: number;
  /** What this process can still spend of the allowance and the top-ups, without overage. */
  left?: number;
  /** What other processes and open reservations have set aside. It is not a part of what is left. */
  held: number;
  /** The part of `used` that is overage. */
  overage: number;
  /** How much more overage is allowed, unless that has no limit. */
  overageLeft?: number;
  /** The end of the period, if it has one. */
  resetsAt?: Date;
  /** Whether a server has just answered. Otherwise this is the last stored balance. */
  confirmed: boolean;
}

/**
 * An amount of a meter that is set aside. Call `used` with the real cost; otherwise `giveBack` or `await using` gives
 * the amount back. It counts as used after a refused cost, or if it is still open when its seat is released.
 */
export class Reservation implements AsyncDisposable {
  readonly #handle: number;
  #last: Promise<unknown> = Promise.resolve();

  /** @internal */
  constructor(handle: number) {
    this.#handle = handle;
  }

  /** Counts the real cost, and ends the reservation. It never fails for lack of credit or of a network. */
  async used(cost: number): Promise<void> {
    await this.#inTurn('used', { cost: sendable(cost) });
  }

  /** States the running total of a stream, and keeps the reservation open. A total below an earlier one is refused. */
  async soFar(total: number): Promise<void> {
    await this.#inTurn('so_far', { total: sendable(total) }, call);
  }

  /** Counts the last running total and gives the rest back, unless the reservation has ended. */
  async giveBack(): Promise<void> {
    await this.#inTurn('free', {});
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.giveBack();
  }

  /** Each call has its own thread, so without turns `giveBack` could overtake a `used` that was not awaited. */
  #inTurn(name: string, members: Record<string, unknown>, make: Call = callAsync): Promise<unknown> {
    const run = () => make(name, { handle: this.#handle, ...members });
    this.#last = this.#last.then(run, run);
    return this.#last;
  }
}

/**
 * Replaces what JSON cannot write, such as a `bigint`, with a value that the library refuses as an amount.
 * @internal
 */
export function sendable(amount: unknown): number | null {
  return typeof amount === 'number' ? amount : null;
}
