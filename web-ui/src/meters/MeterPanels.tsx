// One panel for each meter of a license, for staff and for customers.

import { Button, Menu } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import type { License } from '../api/queries';
import { useIsSite } from '../api/sites';
import { useAccount, usePermissions } from '../auth/login';
import { BuyTopUp } from '../billing/BuyTopUp';
import { ErrorMessage } from '../ui/ErrorMessage';
import { MoreMenu } from '../ui/MoreMenu';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { useDialog } from '../ui/useDialog';
import { Balance } from './Balance';
import { AllowanceForm, LowerForm, TopUpForm } from './dialogs';
import { Holds, TopUps } from './lists';
import { MeterPlot } from './MeterPlot';
import { type Meter, meters } from './queries';
import './meters.css';

export function MeterPanels({ license }: { license: License }) {
  const query = useQuery(meters.ofLicense(license.id));
  return (
    <QueryResult query={query}>
      {({ items }) => items.map((meter) => <MeterPanel key={meter.name} license={license} meter={meter} />)}
    </QueryResult>
  );
}

function MeterPanel({ license, meter }: { license: License; meter: Meter }) {
  const { name } = meter;
  const may = usePermissions();
  const isStaff = !useAccount()?.customer;
  const { dialog, open, close } = useDialog<`${'top-up' | 'allowance' | 'lower'}:${string}`>();
  const showsHolds = meter.held > 0 && (isStaff || may.support);
  const topUps = useQuery(meters.topUps(license.id));
  const holds = useQuery({ ...meters.holds(license.id), enabled: showsHolds });
  const error = topUps.error ?? (showsHolds && holds.error);
  // Only its grant changes the meters of a site.
  const mayChange = !useIsSite(may.sell) && may.sell;
  const mayGive = mayChange && !license.trial && license.status !== 'revoked';
  const mayLower = mayChange && !meter.counted_at && meter.used > meter.from_top_ups;
  const isBuyer = !isStaff && may.pay;
  const sold = useQuery({ ...billing.ofLicense(license.id), enabled: isBuyer }).data;
  const buy = isBuyer && sold?.top_ups && <BuyTopUp license={license} sold={sold} meter={name} />;
  const props = { license: license.id, meter, onClose: close };
  const actions = (
    <>
      {mayGive && !meter.unlimited && (!license.at_site || meter.counted_at) && (
        <Button variant="default" size="compact-sm" onClick={() => open(`top-up:${name}`)}>
          Add a top-up
        </Button>
      )}
      <MoreMenu of="panel" label={`Change ${name}`}>
        {mayGive && <Menu.Item onClick={() => open(`allowance:${name}`)}>Own allowance …</Menu.Item>}
        {mayLower && <Menu.Item onClick={() => open(`lower:${name}`)}>Lower the count …</Menu.Item>}
      </MoreMenu>
    </>
  );
  return (
    <Panel title={`Usage of ${name}`} actions={mayGive || mayLower ? actions : buy} flush>
      <div className="meter">
        <Balance license={license} meter={meter} isStaff={isStaff} />
        {meter.days.length > 0 && <MeterPlot meter={meter} />}
      </div>
      {error && <ErrorMessage error={error} />}
      {topUps.data && (
        <TopUps license={license.id} meter={name} all={topUps.data} mayChange={mayChange} isStaff={isStaff} />
      )}
      {showsHolds && holds.data && (
        <Holds license={license.id} meter={name} all={holds.data} mayChange={isStaff && may.support} />
      )}
      {dialog === `top-up:${name}` && mayGive && <TopUpForm {...props} known={topUps.data?.items ?? []} />}
      {dialog === `allowance:${name}` && mayGive && <AllowanceForm {...props} />}
      {dialog === `lower:${name}` && may.sell && <LowerForm {...props} />}
    </Panel>
  );
}
