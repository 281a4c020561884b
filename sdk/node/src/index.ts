/// <reference types="node" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />
export { deactivate, forgetKey, machines } from './activations';
export { type Expected, type VerifiedToken, verifyToken } from './backend';
export { Borrowing, type Loan } from './borrowing';
export { type Diagnosis, doctor, type Finding, log } from './doctor';
export * from './errors';
export { type Login, login, type PendingLogin } from './login';
export type { Balance, Reservation } from './meters';
export type { Cancellation, Options } from './options';
export { acquire, type Entitlement, type LicenseInfo, type Seat, type State, type StateChange } from './seat';
export type { Machine } from './values';
export type { Working } from './working';
