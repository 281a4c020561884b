import { EventEmitter } from 'node:events';
import { inspect } from 'node:util';
import type { Loan } from './borrowing';
import { call, callAsync, type Described, errorOf, later, seconds } from './bridge';
import type { UsherError } from './errors';
import { type Balance, Reservation, sendable } from './meters';
import { type Cancellation, type Options, settings } from './options';
import { Working } from './working';

/** The work may continue unless the seat is `idle` or `lost`. Only a program that calls `working` sees `paused`. */
export type State = 'idle' | 'active' | 'degraded' | 'grace' | 'lost' | 'paused';

/** A feature, a limit or a text. */
export type Entitlement = true | number | string;

export interface StateChange {
  previous: State;
  state: State;
  /** Whether the licensed work may continue. */
  entitled: boolean;
  reason?: UsherError | undefined;
}

/** The license of a seat. The fields from `planName` to `keyHint` are not signed, so use them only for display. */
export interface LicenseInfo {
  id: string;
  customer: string;
  product: string;
  plan: string;
  planName?: string;
  expiresAt?: Date;
  /** The customer's name. A trial has none. */
  licensee?: string;
  /** The license's seats and those in use at the server's last answer, for a text such as "2 of 3 computers". */
  seats?: number;
  seatsInUse?: number;
  /** The last characters of the license key. */
  keyHint?: string;
  /** The last release date that the license covers, such as `2027-01-31`. */
  updatesUntil?: string;
}

/** The longest pause between two polls for events. Shortly after an event, the pauses are shorter. */
const EVENT_PAUSE_MS_MAX = 500;

/**
 * Acquires a seat. An activated machine starts from its permit, and does not wait for the network. Otherwise, without a
 * network, a borrowed seat is used, or the stored token while its grace lasts.
 */
export async function acquire(options: Options = {}): Promise<Seat> {
  type Acquired = { handle: number; hardwareId: string };
  const moved = (position: number) => guarded('The function onPosition', () => options.onPosition?.(position));
  const { handle, hardwareId } = await callAsync<Acquired>('acquire', settings(options), options.signal, moved);
  return new Seat(handle, hardwareId);
}

/**
 * A seat. It is held until you release it, or the process or worker ends.
 *
 * The first listener also gets the changes since the start, beginning with the one from `idle`. If a listener throws, the
 * process gets a warning and continues.
 */
export class Seat extends EventEmitter<{ change: [StateChange]; lost: [StateChange] }> implements AsyncDisposable {
  readonly #handle: number;
  #isWatched = false;

  /** @internal */
  constructor(
    handle: number,
    /** This machine's fingerprint. */
    readonly hardwareId: string,
  ) {
    super();
    this.#handle = handle;
    (this as EventEmitter).on('newListener', () => this.#watch());
  }

  get state(): State {
    return this.#read('state') ?? 'idle';
  }

  /** Whether the licensed work may continue. */
  get entitled(): boolean {
    return isEntitled(this.state);
  }

  /** The last error, unless the seat is active. */
  get reason(): UsherError | undefined {
    const described = this.#read<Described>('reason');
    return described && errorOf(described);
  }

  /**
   * Throws a `SeatLostError` unless the licensed work may continue. If the seat ran out while the computer slept, this
   * asks the server once, and blocks for up to five seconds. `working` does the same without blocking.
   */
  check(): void {
    call('check', { handle: this.#handle });
  }

  /**
   * Marks work: `using work = await seat.working()`. Between such blocks, the seat is released after the plan's idle
   * time. If it is paused, this takes a seat again, or rejects before the work begins. Otherwise it makes no call.
   */
  async working({ signal }: Cancellation = {}): Promise<Working> {
    type Opened = { handle: number };
    const seat = { handle: this.#handle };
    const opened = call<Opened | undefined>('work_at_once', seat) ?? (await callAsync<Opened>('work', seat, signal));
    return new Working(opened.handle);
  }

  /**
   * Borrows the seat for 1 to 365 days, so that the application runs without a network. The license's rules must allow
   * that. After an error, the seat is as it was.
   */
  async borrow({ days }: { days: number }): Promise<Loan> {
    return callAsync('borrow', { handle: this.#handle, days: sendable(days) });
  }

  /**
   * Asks the server for the license's current terms, for example after a purchase. Changed terms also emit `change`,
   * with an unchanged state.
   */
  async refresh({ signal }: Cancellation = {}): Promise<void> {
    await callAsync('refresh', { handle: this.#handle }, signal);
  }

  /** Deactivates this machine, and releases the seat. Resolves to `false` without a paid permit or a kept key. */
  async deactivate({ signal }: Cancellation = {}): Promise<boolean> {
    return callAsync('deactivate_seat', { handle: this.#handle }, signal);
  }

  /** Problems that did not end the seat, such as an activation that cannot be saved. */
  get warnings(): readonly string[] {
    return this.#read('warnings') ?? [];
  }

  /** The license's features and limits; none while no seat is held. */
  get entitlements(): Readonly<Record<string, Entitlement>> {
    return this.#read('entitlements') ?? {};
  }

  /** Whether a seat is held, and this entitlement is present and not 0, false, no or off. */
  allows(name: string): boolean {
    return call('allows', { handle: this.#handle, name });
  }

  /** Whether a seat is held and this entitlement is present, even as 0. For a feature, use `allows`. */
  has(name: string): boolean {
    return Object.hasOwn(this.entitlements, name);
  }

  /** A limit, if the license has it and a seat is held. */
  integer(name: string): number | undefined {
    const value = this.entitlements[name];
    return typeof value === 'number' ? value : undefined;
  }

  /** A text, such as an edition, if the license has it and a seat is held. */
  text(name: string): string | undefined {
    const value = this.entitlements[name];
    return typeof value === 'string' ? value : undefined;
  }

  /** The units that the seat holds, with counted features at their cost; none while no seat is held. */
  get units(): Readonly<Record<string, number>> {
    return this.#read('units') ?? {};
  }

  /** The names of the license's meters, without a call. */
  get meters(): readonly string[] {
    return this.#read('meters') ?? [];
  }

  /**
   * Counts an amount of a meter, or rejects and counts nothing. The amount is a safe integer, and not negative. It needs
   * no server while this process holds enough of the meter, and otherwise waits for one attempt at each server. It
   * cannot be aborted, so you always know whether it has counted.
   */
  async spend(meter: string, amount: number): Promise<void> {
    await callAsync('spend', { handle: this.#handle, meter, amount: sendable(amount) });
  }

  /** Sets an amount of a meter aside, for work whose cost is known only afterwards. */
  async reserve(meter: string, amount: number, { signal }: Cancellation = {}): Promise<Reservation> {
    const members = { handle: this.#handle, meter, amount: sendable(amount) };
    return new Reservation((await callAsync<{ handle: number }>('reserve', members, signal)).handle);
  }

  /** Asks the server for a meter's balance. Without a server, resolves to the last stored one. */
  async meter(name: string, { signal }: Cancellation = {}): Promise<Balance> {
    return callAsync('meter', { handle: this.#handle, name }, signal);
  }

  get license(): LicenseInfo | undefined {
    return this.#read('license');
  }

  /** The session's name, which the operator sees too. An activated machine has none. */
  get session(): string | undefined {
    return this.#read('session');
  }

  /** The id of this machine's activation, if the seat is an activation. */
  get activation(): string | undefined {
    return this.#read('activation');
  }

  /** Whether the seat is this machine's trial. */
  get trial(): boolean {
    return this.#read('trial') ?? false;
  }

  /** The days until the trial or the license ends, rounded up. */
  get daysLeft(): number | undefined {
    return this.#read('days_left');
  }

  /** Whether the license has ended and runs in its late period. */
  get overdue(): boolean {
    return this.#read('overdue') ?? false;
  }

  /** Whether this machine's clock was set back since the server last answered. */
  get clockSetBack(): boolean {
    return this.#read('clock_set_back') ?? false;
  }

  /** The page where the user can buy or renew the license. */
  get renewalUrl(): string | undefined {
    return this.#read('renewal_url');
  }

  /** The end of the license's updates. Later builds do not start. */
  get updatesUntil(): Date | undefined {
    return this.#read('updates_until');
  }

  /** For an updater: whether the license covers a build of this day, such as `2027-01-31`. */
  covers(released: string): boolean {
    return call('covers', { handle: this.#handle, released });
  }

  /** When the current token or permit ends. Every heartbeat or check extends it. */
  get expiresAt(): Date | undefined {
    return this.#read('expires_at');
  }

  /** Until when the seat may be used without a connection. An endless permit has no such time. */
  get offlineUntil(): Date | undefined {
    return this.#read('offline_until');
  }

  /** When the server last answered. */
  get lastContact(): Date | undefined {
    return this.#read('last_contact');
  }

  /** The signed token or permit, for a program that verifies it a second time. */
  get token(): string | undefined {
    return this.#read('token');
  }

  /** The token's certificates, from the root down. */
  get chain(): readonly string[] {
    return this.#read('chain') ?? [];
  }

  /** Replaces the option `jwtToken`. Call it when your identity provider has renewed the user's token. */
  setJwtToken(token: string): void {
    call('set_user_token', { handle: this.#handle, token });
  }

  /**
   * Releases the seat. Resolves to whether the server confirmed the release in time; otherwise the seat expires a few
   * minutes later. An activated machine keeps its seat.
   */
  async release({ timeoutMs = 5000 }: { timeoutMs?: number } = {}): Promise<boolean> {
    return callAsync('free', { handle: this.#handle, within: seconds('timeoutMs', timeoutMs) });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }

  override removeAllListeners(event?: unknown): this {
    // Remove only these events by name. Removing all would also remove our internal listener that starts the polling.
    for (const name of event === undefined ? ['change', 'lost'] : [event as string]) super.removeAllListeners(name);
    return this;
  }

  #read<T>(member: string): T | undefined {
    return call('read', { handle: this.#handle, member });
  }

  #watch(): void {
    if (this.#isWatched) return;
    this.#isWatched = true;
    const handle = call<number | undefined>('watch', { handle: this.#handle });
    if (handle === undefined) return;
    const step = (): boolean => {
      type Next = { previous: State; state: State; reason?: Described } | undefined | false;
      const next = call<Next>('next_event', { handle, within: 0 });
      if (next === false) stopWatching(step);
      if (!next) return false;
      const change = { ...next, entitled: isEntitled(next.state), reason: next.reason && errorOf(next.reason) };
      this.#deliver('change', change);
      if (change.state === 'lost') this.#deliver('lost', change);
      return true;
    };
    const pull = (pause: number): void => {
      if (step()) later(() => pull(1), 0);
      else if (watched.has(step)) later(() => pull(Math.min(pause * 1.5, EVENT_PAUSE_MS_MAX)), pause);
    };
    // Run before the release at the exit, so that a listener does not take a normal exit for the end of its seat.
    if (watched.size === 0) process.prependListener('exit', deliverAll);
    watched.add(step);
    later(() => pull(1), 0);
  }

  #deliver(event: 'change' | 'lost', change: StateChange): void {
    for (const listener of this.rawListeners(event)) {
      guarded(`A listener for the seat's event "${event}"`, () => listener.call(this, change));
    }
  }
}

/** For each seat that can still change, a function that delivers its next change and returns whether there was one. */
const watched = new Set<() => boolean>();

function stopWatching(step: () => boolean): void {
  watched.delete(step);
  if (watched.size === 0) process.off('exit', deliverAll);
}

/** Delivers the changes that no timer has fetched before the exit. */
function deliverAll(): void {
  for (const step of watched) while (step());
}

/** Runs the application's code. An exception or a rejected promise becomes a process warning. */
function guarded(name: string, work: () => unknown): void {
  new Promise((resolve) => resolve(work())).catch((error: unknown) =>
    process.emitWarning(`${name} has failed.`, { type: 'UsherWarning', detail: inspect(error) }),
  );
}

function isEntitled(state: State): boolean {
  return state !== 'idle' && state !== 'lost';
}
