/// <reference lib="esnext.disposable" preserve="true" />
import { call, seconds } from './bridge';
import type { Options } from './options';
import type { Entitlement } from './seat';

/**
 * A license server inside your test, with real HTTP and signatures. It has one license with one seat, a heartbeat
 * every five minutes and a day of offline grace. The clock of the server and of its seats moves only by `advance`.
 */
export class FakeUsher implements Disposable {
  readonly #handle: number;
  /** The key of the license, which is the default for `licenseKey`. */
  readonly licenseKey: string;
  /** The key of a trial of 14 days. Pass it as `trialKey`, with an empty `licenseKey`. */
  readonly trialKey: string;

  constructor() {
    const started = call<{ handle: number; licenseKey: string; trialKey: string }>('start_fake');
    this.#handle = started.handle;
    this.licenseKey = started.licenseKey;
    this.trialKey = started.trialKey;
  }

  /** Add these to your options. The server then replaces `url`, `root`, `product`, `stateDir` and `acquireTimeoutMs`. */
  get options(): Options {
    return { fakeServer: this.#handle };
  }

  /** How many seats are held or activated. */
  get seatsInUse(): number {
    return this.#control('seats_in_use', null);
  }

  /** How many requests wait in the queue. */
  get waiting(): number {
    return this.#control('waiting', null);
  }

  setSeats(seats: number): void {
    this.#control('seats', seats);
  }

  /** Sets the amount of a unit, which adds up over sessions. */
  setUnit(name: string, amount: number): void {
    this.#control('unit', [name, amount]);
  }

  /**
   * Adds a meter, or changes it and keeps what is used. It is never reset, and has no overage. `offline` is how much a
   * process may hold for use without the server.
   */
  setMeter(name: string, allowance: number | 'unlimited', { offline = 0 }: { offline?: number } = {}): void {
    this.#control('meter', [name, allowance === 'unlimited' ? null : allowance, offline]);
  }

  /** How much of a meter was reported. `seat.meter` and a release report at once. */
  meterUsed(name: string): number {
    return this.#control('meter_used', name);
  }

  /** Adds an entitlement. It takes effect with the server's next answer. */
  setEntitlement(name: string, value: Entitlement): void {
    if (value === true) this.#control('feature', name);
    else this.#control(typeof value === 'number' ? 'integer' : 'text', [name, value]);
  }

  /** Switches the license to activations, which are checked once a day. By default they work offline forever. */
  useActivations(offlineForMs?: number): void {
    this.#control('activations', offlineForMs === undefined ? null : seconds('offlineForMs', offlineForMs));
  }

  /** Ends an activation, as a person does in the portal. The machine learns of it at its next check. */
  endActivation(id: string): void {
    this.#control('end_activation', id);
  }

  setUpdatesUntil(end: Date): void {
    this.#control('updates_until', end.getTime() / 1000);
  }

  /** Sets the plan's idle time. It takes effect with the server's next answer. */
  setIdle(milliseconds: number): void {
    this.#control('idle', seconds('milliseconds', milliseconds));
  }

  /** Sets whether the server is reachable. An unreachable server closes every connection without an answer. */
  setReachable(reachable: boolean): void {
    this.#control('reachable', reachable);
  }

  /** Refuses acquires, heartbeats and checks with a code such as `LICENSE_EXPIRED`, until `allow`. */
  refuse(code: string): void {
    this.#control('refuse', code);
  }

  allow(): void {
    this.#control('refuse', null);
  }

  /** Advances the clock. Seats make the calls that became due shortly afterwards, so wait for their events. */
  advance(milliseconds: number): void {
    this.#control('advance', seconds('milliseconds', milliseconds));
  }

  /** Stops the server, and deletes its state directory. */
  close(): void {
    call('free', { handle: this.#handle });
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #control(control: string, value: unknown): number {
    return call('fake', { handle: this.#handle, control, value });
  }
}
