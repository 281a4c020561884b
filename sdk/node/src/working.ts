import { call } from './bridge';

/** Work that needs the seat, from `seat.working()` until `end` or the end of `using`. */
export class Working implements Disposable {
  readonly #handle: number;

  /** @internal */
  constructor(handle: number) {
    this.#handle = handle;
  }

  /** Ends the work. A second call does nothing. */
  end(): void {
    call('free', { handle: this.#handle });
  }

  [Symbol.dispose](): void {
    this.end();
  }
}
