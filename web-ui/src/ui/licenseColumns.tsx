// The columns of every list of licenses.

import { Link } from '@tanstack/react-router';
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { LicenseEnd } from '../billing/LicenseEnd';
import { type Columns, sheetDuration, sheetEnd, sheetStart } from '../format/csv';
import { UTC } from '../format/timeZone';
import type { Tone } from '../format/tone';
import { CustomerLink } from './CustomerName';
import { LicenseCount } from './SeatUsage';
import { Status } from './Status';
import type { Column } from './Table';

const TONES: { [status: string]: Tone } = {
  active: 'good',
  suspended: 'warn',
  revoked: 'bad',
  expired: 'bad',
  not_started: 'quiet',
};

export function LicenseStatus({ status, overdue }: Pick<License, 'status' | 'overdue'>) {
  if (overdue && status === 'active') return <Status tone="warn">overdue</Status>;
  return <Status tone={TONES[status] ?? 'quiet'}>{status.replace('_', ' ')}</Status>;
}

type LicenseColumn = Column<License, Schemas['LicenseSort']>;

const customer: LicenseColumn = {
  label: 'Customer',
  wrap: true,
  sort: 'customer',
  cell: ({ customer }) => <CustomerLink {...customer} />,
};
export const licenseLink: LicenseColumn = {
  label: 'License',
  wrap: true,
  cell: ({ id, product, plan }) => (
    <Link to="/licenses/$id" params={{ id }}>
      {product.name} {plan.name}
    </Link>
  ),
};
const rest: LicenseColumn[] = [
  { label: 'Status', cell: ({ status, overdue }) => <LicenseStatus status={status} overdue={overdue} /> },
  {
    label: 'In use',
    sort: 'in_use',
    first: 'desc',
    cell: (license) => <LicenseCount license={license} />,
  },
  {
    label: 'Ends',
    sort: 'ends',
    cell: (license) => <LicenseEnd license={license} />,
  },
  { label: 'Key', cell: ({ key_hint }) => <span className="mono">…{key_hint}</span> },
];

export const licenseColumns: LicenseColumn[] = [{ ...licenseLink, sort: 'product' }, customer, ...rest];
export const customerLicenseColumns: LicenseColumn[] = [
  licenseLink,
  ...rest,
  {
    label: 'Figures',
    cell: ({ id }) => (
      <Link to="/usage" search={{ license: id }}>
        Usage
      </Link>
    ),
  },
];

/** The columns of the CSV file of licenses. The import and users' scripts read it: add columns only at the end. */
export const licenseExport: Columns<License> = [
  ['Customer', ({ customer }) => customer.name],
  ['Reference', ({ customer }) => customer.reference ?? customer.id],
  ['Product', ({ product }) => product.name],
  ['Plan', ({ plan }) => plan.name],
  ['Status', ({ status }) => status],
  ['Seats in use', ({ seats }) => seats.in_use],
  ['Seats', ({ seats }) => seats.limit],
  // The heading of earlier releases for `Offline apps`.
  ['Ghosts', ({ seats }) => seats.ghosts],
  ['From', ({ starts_at }) => sheetStart(starts_at)],
  ['Ends', ({ expires_at }) => sheetEnd(expires_at)],
  ['Key ends with', ({ key_hint }) => key_hint],
  ['Id', ({ id }) => id],
  ['Own seats', ({ seats }) => seats.own ?? 'plan'],
  ['Entitlements', ({ entitlements }) => JSON.stringify(entitlements)],
  ['E-mail', ({ customer_email }) => customer_email],
  ['Billing', ({ billing }) => billing?.state],
  ['Renews', ({ billing }) => sheetStart(billing?.renews_at)],
  ['Offline apps', ({ seats }) => seats.ghosts],
  // A term that has started is in `Ends`.
  ['First use term', ({ term }) => (term?.started_at ? undefined : sheetDuration(term?.seconds))],
  ['Late', ({ late_seconds }) => sheetDuration(late_seconds)],
  ['Updates until', ({ updates_until }) => sheetEnd(updates_until, UTC)],
  ['Redeemable', ({ redeemable }) => (redeemable ? 'yes' : undefined)],
];
