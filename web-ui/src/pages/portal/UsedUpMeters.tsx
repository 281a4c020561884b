// Warns of each meter that is used up, or that an application's link names, and shows how to get more.
import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { TeamAdmins } from '../../activation/TeamAdmins';
import { activationOf } from '../../api/activation';
import { billing } from '../../api/billing';
import type { License } from '../../api/queries';
import { topUpsOf } from '../../billing/BuyTopUp';
import { dateText } from '../../format/time';
import { type Meter, meters } from '../../meters/queries';
import { grouped } from '../../meters/text';
import { supportLink, useBranding } from '../../shell/branding';
import { Callout } from '../../ui/Callout';
import { useDialog } from '../../ui/useDialog';

/** An allowance of 0 that was never used is not a part of the plan. */
const isUsedUp = ({ left, overage_left, used }: Meter) => left === 0 && overage_left === 0 && used > 0;

export function UsedUpMeters({ license, isAdmin }: { license: License; isAdmin: boolean }) {
  const named = useSearch({ strict: false }).meter;
  const all = useQuery({ ...meters.ofLicense(license.id), enabled: Boolean(license.meters) }).data?.items ?? [];
  const shown = all.filter((meter) => meter.left != null && (meter.name === named || isUsedUp(meter)));
  shown.sort((one, other) => Number(other.name === named) - Number(one.name === named));
  return shown.map(({ name, left, allowance, resets_at, awaits_renewal }) => (
    <Callout key={name} tone="warn" title={`You have ${left ? grouped(left) : 'no'} ${name} left`}>
      {Boolean(allowance) && resets_at && !awaits_renewal && (
        <div>The allowance is renewed on {dateText(resets_at)}.</div>
      )}
      <div>{isAdmin ? <GetMore license={license} meter={name} /> : <AskAdmins license={license} />}</div>
    </Callout>
  ));
}

function AskAdmins({ license }: { license: License }) {
  const admins = useQuery(activationOf(license.id)).data?.admins;
  return (
    admins && (
      <>
        To get more, ask <TeamAdmins admins={admins} />.
      </>
    )
  );
}

/** The dialogs belong to the panels further down. */
function GetMore({ license: { id, product, fell_back }, meter }: { license: License; meter: string }) {
  const { open } = useDialog();
  const sold = useQuery(billing.ofLicense(id)).data;
  const { name, support } = useBranding();
  if (!sold) return null;
  const [upgrade] = sold.upgrades.filter(({ meters }) => meters?.some((it) => it.meter === meter));
  const opens = (dialog: string, label: string) => (
    <Button size="sm" onClick={() => open(dialog)}>
      {label}
    </Button>
  );
  if (topUpsOf(sold, meter).length > 0) return opens(`top-up:${meter}`, `Buy more ${meter}`);
  if (sold.can_change && !fell_back) return opens(`seats:${id}`, 'Change your subscription');
  if (upgrade) return opens(`upgrade:${id}:${upgrade.plan_id}`, `Upgrade to ${upgrade.plan_name}`);
  if (sold.can_buy)
    return (
      <Link to="/buy" search={{ product: product.code, license: id }}>
        See the plans
      </Link>
    );
  if (sold.subscription) return <Link to="/portal/billing">Open Billing</Link>;
  return <>To get more, {support ? <a href={supportLink(support)}>ask {name}</a> : 'ask the vendor'}.</>;
}
