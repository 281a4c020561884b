// The licenses as they would be after the import, or the new customers of a file without licenses.
import type { Schemas } from '../../api/client';
import type { Preview } from '../../api/importTable';
import { firstUseTerm } from '../../format/license';
import { quantity } from '../../format/refusal';
import { seatNumber } from '../../format/seats';
import { dateText } from '../../format/time';
import { UTC, vendorZone } from '../../format/timeZone';
import type { Tone } from '../../format/tone';
import { Panel } from '../../ui/PageLayout';
import { Status } from '../../ui/Status';
import type { Column } from '../../ui/Table';
import { EndDate } from '../../ui/Time';
import { FirstRows } from './FirstRows';
import { usePlans } from './usePlans';

type License = Schemas['ImportedLicense'];

const TONES: Record<License['state'], Tone> = { new: 'good', updated: 'good', differs: 'warn', unchanged: 'quiet' };

const CUSTOMER_COLUMNS: Column<Schemas['ImportedCustomer']>[] = [
  { label: 'Customer', wrap: true, cell: ({ name }) => name },
  { label: 'Reference', wrap: true, cell: ({ reference }) => reference },
  { label: 'E-mail', wrap: true, cell: ({ email }) => email },
];

const customer = ({ customer, reference }: License) => (
  <div>
    {customer}
    {reference !== customer && <div className="dim small">{reference}</div>}
  </div>
);

const end = ({ expires_at, first_use_term_seconds: term }: License) =>
  term && !expires_at ? firstUseTerm(term) : <EndDate time={expires_at} />;

const UPDATES: Column<License> = {
  label: 'Updates until',
  cell: ({ updates_until }) => (updates_until ? dateText(updates_until, UTC) : 'forever'),
};

function useLicenseColumns(licenses: License[]): Column<License>[] {
  const plans = new Map(usePlans().map((plan) => [plan.handle, plan]));
  const seats = (license: License) => {
    const count = license.seats ?? plans.get(license.plan)?.seats;
    return count === undefined ? 'as in the plan' : seatNumber(count);
  };
  const hasUsers = licenses.some(({ users }) => users.length > 0);
  return [
    { label: 'Customer', wrap: true, cell: customer },
    { label: 'Row', wide: true, cell: ({ row }) => row },
    { label: 'Plan', wrap: true, cell: ({ plan }) => plans.get(plan)?.name ?? plan },
    { label: 'Seats', cell: seats },
    ...(hasUsers ? [{ label: 'Named seats', cell: ({ users }: License) => users.length }] : []),
    { label: 'Starts', cell: ({ starts_at }) => (starts_at ? dateText(starts_at) : 'now') },
    { label: 'Ends', cell: end },
    ...(licenses.some(({ updates_until }) => updates_until) ? [UPDATES] : []),
    { label: 'Key', cell: ({ key_hint }) => <span className="mono">…{key_hint}</span> },
    { label: 'Result', cell: ({ state }) => <Status tone={TONES[state]}>{state}</Status> },
  ];
}

export function Rows({ preview: { report, problem_count } }: { preview: Preview }) {
  const { licenses, license_count, new_customers } = report;
  const columns = useLicenseColumns(licenses);
  if (license_count > 0) {
    return (
      <Panel
        title={`Preview of ${quantity(license_count, 'license')}`}
        actions={<span className="dim small">Time zone: {vendorZone()}</span>}
        flush
      >
        <FirstRows label="Licenses" rows={licenses} total={license_count} columns={columns} />
      </Panel>
    );
  }
  if (new_customers.length === 0 || problem_count > 0) return null;
  return (
    <Panel title={`Preview of ${quantity(report.new.customers, 'new customer')}`} flush>
      <FirstRows label="Customers" rows={new_customers} total={report.new.customers} columns={CUSTOMER_COLUMNS} />
    </Panel>
  );
}
