// Settings: branding, public address, time zone, identity providers, sign-in links, retention.

import { PageLayout } from '../ui/PageLayout';
import { Branding } from './settings/Branding';
import { IdentityProviders } from './settings/IdentityProviders';
import { PublicAddress } from './settings/PublicAddress';
import { Retention } from './settings/Retention';
import { SignInLinks } from './settings/SignInLinks';
import { TimeZone } from './settings/TimeZone';

export function Page() {
  return (
    <PageLayout title="Settings" about="Changes apply to all nodes immediately">
      <Branding />
      <PublicAddress />
      <TimeZone />
      <IdentityProviders />
      <SignInLinks />
      <Retention />
    </PageLayout>
  );
}
