import type { License } from '../api/queries';
import { type BilledLicense, billingText } from '../format/billing';
import { thenText, waitingTerm } from '../format/license';
import { Status } from '../ui/Status';
import { EndDate } from '../ui/Time';

/** Shows the subscription's next event, such as its renewal. Without one, shows the license's end date. */
export function LicenseEnd({ license }: { license: BilledLicense & Pick<License, 'term'> }) {
  const billed = billingText(license);
  return billed ? (
    <Status tone={billed.tone}>{billed.text}</Status>
  ) : (
    (waitingTerm(license) ?? <LastDay license={license} />)
  );
}

/** A license's end date, and the free plan that follows. */
export function LastDay({ license }: { license: Pick<License, 'expires_at' | 'falls_back_to'> }) {
  return (
    <>
      <EndDate time={license.expires_at} />
      {license.expires_at && thenText(license)}
    </>
  );
}

/** The fact about a license's end. If a free plan follows, only the present plan ends. */
export const endFact = (license: License) => ({
  [`${license.falls_back_to ? license.plan.name : 'License'} ends`]: <LastDay license={license} />,
});
