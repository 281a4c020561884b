import type { Refusal } from '../api/refusals';
import { unnamedComputer } from '../format/refusal';

/** Who requested a seat: the e-mail address if it is known, otherwise the device. */
export function Requester({ refusal }: { refusal: Pick<Refusal, 'email' | 'host' | 'holder'> }) {
  return refusal.email ? <span>{refusal.email}</span> : <DeviceName refusal={refusal} />;
}

export function DeviceName({ refusal: { host, holder } }: { refusal: Pick<Refusal, 'host' | 'holder'> }) {
  return <span title={host ? undefined : holder}>{host || unnamedComputer(holder)}</span>;
}
