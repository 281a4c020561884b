import { type BilledLicense, billingText } from '../format/billing';
import { Status } from '../ui/Status';
import { EndDate } from '../ui/Time';

/** What the subscription does next, or else the end date. */
export function LicenseEnd({ license }: { license: BilledLicense }) {
  const billed = billingText(license);
  return billed ? <Status tone={billed.tone}>{billed.text}</Status> : <EndDate time={license.expires_at} />;
}
