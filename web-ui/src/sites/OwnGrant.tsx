// The page of a site: its grant, its pools, and the files for the vendor.
import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { api, type Schemas } from '../api/client';
import type { InstalledGrant } from '../api/sites';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { seatCount, seatNumber } from '../format/seats';
import { dateText, withReadableTimes } from '../format/time';
import { UTC } from '../format/timeZone';
import { countsText } from '../format/units';
import { LicenseKeyDialog } from '../forms/LicenseKeyDialog';
import { meterLines } from '../meters/text';
import { Callout } from '../ui/Callout';
import { ShortId } from '../ui/CopyIcon';
import { ErrorMessage } from '../ui/ErrorMessage';
import { FactList } from '../ui/FactList';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { SeatUsage } from '../ui/SeatUsage';
import { Table } from '../ui/Table';
import { EndDate } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { saveFile } from './files';
import { balanceFacts } from './meters';
import { SiteChargeback } from './SiteChargeback';
import { InstallForm, PoolForm, RootForm, UsageReport } from './siteForms';
import { additionsText, spareSeats, spareUnits, unitsText } from './units';

/** The most units that get a column. With more, the units are shown on each pool's page. */
const UNIT_COLUMNS_MAX = 4;

export function OwnGrant({ installed }: { installed: InstalledGrant }) {
  const { grant, warning, uncovered_pools: uncovered } = installed;
  const { dialog, open, close } = useDialog<'install' | 'root' | 'usage'>();
  const may = usePermissions();
  const request = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/grant/requests', { params: { header } }),
    successMessage: () => 'The request was saved. Send it to your vendor within 30 days.',
    onDone: ({ file }) => saveFile('site.request', file),
  });
  const actions = (
    <>
      {may.sell && grant && (
        <Button variant="default" onClick={() => open('usage')}>
          Usage report
        </Button>
      )}
      {may.administer && (
        <>
          <Button variant="default" onClick={() => open('root')}>
            Add root key
          </Button>
          <Button variant="default" loading={request.isPending} onClick={() => request.mutate(undefined)}>
            {grant ? 'Request renewal' : 'Request grant'}
          </Button>
          <Button onClick={() => open('install')}>Install grant</Button>
        </>
      )}
    </>
  );
  return (
    <PageLayout title="This site" about="What your vendor allows this cluster to hand out" actions={actions}>
      {warning && <Callout tone="warn">{withReadableTimes(warning)}</Callout>}
      {uncovered && (
        <Callout tone="bad" title="These pools are suspended, because the grant has no license for them">
          <ul>
            {uncovered.map(({ id, name, plan }) => (
              <li key={id}>
                <Link to="/licenses/$id" params={{ id }}>
                  {name} ({plan})
                </Link>
              </li>
            ))}
          </ul>
          Ask your vendor for a grant that covers them, or revoke them.
        </Callout>
      )}
      {request.error && <ErrorMessage error={request.error} />}
      <Panel>
        {grant ? (
          <FactList
            facts={{
              'Granted to': grant.customer,
              Serial: grant.serial,
              Issued: dateText(grant.issued_at, UTC),
              Expires: <EndDate time={grant.expires_at} zone={UTC} />,
              Site: <ShortId value={grant.site} />,
            }}
          />
        ) : (
          <EmptyState title="No grant yet">
            Request a grant, send the file to your vendor, and install the file that you get back.
          </EmptyState>
        )}
      </Panel>
      {grant?.licenses.map((license) => (
        <Pools key={license.id} license={license} installed={installed} />
      ))}
      {grant?.later?.map(({ starts_at, licenses }) => (
        <Callout key={starts_at} title={`From ${dateText(starts_at, UTC)}, this site has`}>
          {licenses.map(({ name, terms }) => `${name}, ${seatCount(terms.seats)}`).join('; ')}
        </Callout>
      ))}
      {installed.pools.length > 0 && <SiteChargeback />}
      {dialog === 'install' && <InstallForm onClose={close} />}
      {dialog === 'root' && <RootForm onClose={close} />}
      {dialog === 'usage' && grant && <UsageReport grant={grant} onClose={close} />}
    </PageLayout>
  );
}

function Pools({ license, installed }: { license: Schemas['LicenseInGrant']; installed: InstalledGrant }) {
  const pools = installed.pools.filter(({ plan }) => plan === license.plan);
  const hasOthers = installed.pools.length > 0 || installed.uncovered_pools;
  const { dialog, open, close } = useDialog<`pool:${string}`>();
  const [key, setKey] = useState<string | null>(null);
  const { seats, overage_max } = license.terms;
  const free = spareSeats(license, pools);
  const spare = spareUnits(license, pools);
  const create = usePermissions().sell && (
    <Button variant="default" size="xs" onClick={() => open(`pool:${license.id}`)}>
      New pool
    </Button>
  );
  return (
    <Panel flush title={license.name} actions={create}>
      <div className="inside">
        <FactList
          facts={{
            Seats: seatNumber(seats),
            Overage: overage_max,
            'Not in a pool': seatNumber(free),
            ...(license.units && {
              Units: unitsText(license),
              'Units not in a pool': countsText(spare),
            }),
            ...(additionsText(license) && { 'In addition': additionsText(license) }),
            ...(license.meters && { Meters: meterLines(license.meters).join(', ') }),
            ...balanceFacts(license.id, installed.meters),
            Ends: <EndDate time={license.expires_at} />,
          }}
        />
      </div>
      {pools.some(({ revoked }) => revoked) && (
        <Callout>A revoked pool holds its seats until its applications learn of it, or their permits end.</Callout>
      )}
      {pools.length === 0 ? (
        <EmptyState title={hasOthers ? 'This license has no pools' : 'No pools yet'}>
          Applications need the license key of a pool.
        </EmptyState>
      ) : (
        <Table
          label={`Pools of ${license.name}`}
          rows={pools}
          columns={[
            {
              label: 'Pool',
              wrap: true,
              cell: ({ id, name, revoked, suspended }) => (
                <Link to="/licenses/$id" params={{ id }}>
                  {name}
                  {revoked && ' (revoked)'}
                  {suspended && ' (suspended)'}
                </Link>
              ),
            },
            { label: 'Seats in use', cell: (pool) => <SeatUsage inUse={pool.in_use} limit={pool.seats} /> },
            ...(Object.keys(spare).length > UNIT_COLUMNS_MAX ? [] : Object.keys(spare)).map((unit) => ({
              label: `${unit} in use`,
              cell: ({ units }: Schemas['Pool']) => (
                <SeatUsage inUse={units?.[unit]?.in_use ?? 0} limit={units?.[unit]?.amount ?? 0} />
              ),
            })),
          ]}
        />
      )}
      {dialog === `pool:${license.id}` && (
        <PoolForm license={license} free={free} spare={spare} onKey={setKey} onClose={close} />
      )}
      <LicenseKeyDialog license={key} onClose={() => setKey(null)} />
    </Panel>
  );
}
