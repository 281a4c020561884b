import { Button, Menu } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { Timeline } from '../activity/Timeline';
import { type Customer, queries } from '../api/queries';
import { refusals } from '../api/refusals';
import { usePermissions } from '../auth/login';
import { CustomerBilling, CustomerPayments } from '../billing/CustomerBilling';
import { hasSessions } from '../format/kinds';
import { quantity } from '../format/refusal';
import { CustomerForm } from '../forms/CustomerForm';
import { LicenseKeyDialog } from '../forms/LicenseKeyDialog';
import { NewLicenseForm } from '../forms/NewLicenseForm';
import { InviteButton } from '../persons/InviteButton';
import { EraseData, ExportData } from '../persons/PersonalData';
import { PersonTable } from '../persons/PersonTable';
import { LiveSeatTable } from '../seats/LiveSeatTable';
import { CopyIcon, ShortId } from '../ui/CopyIcon';
import { FactList } from '../ui/FactList';
import { customerLicenseColumns } from '../ui/licenseColumns';
import { MoreMenu } from '../ui/MoreMenu';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult, ResourcePage } from '../ui/QueryResult';
import { refusalColumns } from '../ui/refusalColumns';
import { PagedTable, Table } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { UsageExport } from '../ui/UsageExport';
import { useDialog } from '../ui/useDialog';

const BACK = { to: '/customers', name: 'Customers' } as const;

/** How many of the latest refusals this page shows. */
const REFUSALS = 5;

export function Page() {
  const { id } = useParams({ from: '/customers/$id' });
  const customer = useQuery(queries.customer(id));
  return (
    <ResourcePage kind="Customer" back={BACK} query={customer}>
      {(customer) => <Detail customer={customer} />}
    </ResourcePage>
  );
}

function Detail({ customer }: { customer: Customer }) {
  const { id } = customer;
  const licenses = useInfiniteQuery({ ...queries.licenses({ customer: id }), refetchInterval: 10_000 });
  const { dialog, open, close } = useDialog<'edit' | 'license' | 'export' | 'erase'>();
  const [key, setKey] = useState<string | null>(null);
  const { sell: mayChange, exportData, administer } = usePermissions();
  const listed = licenses.data?.pages.flatMap(({ items }) => items) ?? [];
  return (
    <PageLayout
      title={customer.name}
      back={BACK}
      actions={
        <>
          <UsageExport customer={customer} />
          {mayChange && (
            <>
              <Button variant="default" onClick={() => open('edit')}>
                Edit
              </Button>
              <Button onClick={() => open('license')}>New license</Button>
            </>
          )}
          {exportData && (
            <MoreMenu of="page" label="More actions">
              <Menu.Item data-autofocus onClick={() => open('export')}>
                Export personal data …
              </Menu.Item>
              {administer && (
                <Menu.Item c="var(--usher-bad)" onClick={() => open('erase')}>
                  Erase personal data …
                </Menu.Item>
              )}
            </MoreMenu>
          )}
        </>
      }
    >
      <Panel>
        <FactList
          wide={['E-mail']}
          facts={{
            'E-mail': customer.email ? (
              <span className="id">
                <a href={`mailto:${customer.email}`}>{customer.email}</a>
                <CopyIcon value={customer.email} what="e-mail address" />
              </span>
            ) : (
              '–'
            ),
            Reference: customer.reference ?? '–',
            Created: <RelativeTime time={customer.created_at} />,
            Id: <ShortId value={id} />,
          }}
        />
      </Panel>
      <Panel title="Licenses" flush>
        <PagedTable
          label={`Licenses of ${customer.name}`}
          query={licenses}
          columns={customerLicenseColumns}
          empty={
            <EmptyState
              title="No licenses yet"
              action={mayChange && <Button onClick={() => open('license')}>New license</Button>}
            >
              Applications take seats with the license's key.
            </EmptyState>
          }
        />
      </Panel>
      <CustomerBilling licenses={listed} />
      <CustomerPayments customer={id} />
      <Persons customer={customer} />
      {(licenses.hasNextPage || listed.some(hasSessions)) && (
        <Panel title="Live seats" flush>
          <LiveSeatTable
            label={`Live seats of ${customer.name}`}
            of="customer"
            filter={{ customer: id }}
            empty={<EmptyState title="No seats in use" />}
          />
        </Panel>
      )}
      <Refusals customer={customer} />
      <Timeline about={id} title="Activity" />
      {dialog === 'edit' && <CustomerForm customer={customer} onClose={close} />}
      {dialog === 'license' && (
        <NewLicenseForm customer={customer} onClose={close} onDone={({ license_key }) => setKey(license_key)} />
      )}
      {dialog === 'export' && <ExportData whose={{ customer: id }} name={customer.name} onClose={close} />}
      {dialog === 'erase' && <EraseData whose={{ customer: id }} name={customer.name} onClose={close} />}
      <LicenseKeyDialog license={key} onClose={() => setKey(null)} />
    </PageLayout>
  );
}

function Persons({ customer }: { customer: Customer }) {
  const [{ sort, order }, setSorted] = useState({ sort: 'name' as 'name' | 'email', order: 'asc' as 'asc' | 'desc' });
  return (
    <Panel title="Team" flush actions={<InviteButton customer={customer.id} variant="default" />}>
      <PersonTable
        label={`Team of ${customer.name}`}
        filter={{ customer: customer.id }}
        sorting={{ sort, order, onSort: (sort, order) => setSorted({ sort: sort as 'name' | 'email', order }) }}
        empty={
          <EmptyState title="No people yet">
            Invite a team admin. They see their licenses and seats, and invite their colleagues.
          </EmptyState>
        }
      />
    </Panel>
  );
}

function Refusals({ customer }: { customer: Customer }) {
  const query = useInfiniteQuery(refusals.list({ customer: customer.id }));
  const items = query.data?.pages.flatMap(({ items }) => items) ?? [];
  return (
    <Panel
      title="Refusals"
      flush
      actions={
        items.length > 0 && (
          <Link to="/refusals" search={{ customer: customer.id }} className="more">
            {items.length > REFUSALS || query.hasNextPage ? 'All refusals' : quantity(items.length, 'refusal')}
          </Link>
        )
      }
    >
      <QueryResult query={query}>
        {() =>
          items.length === 0 ? (
            <EmptyState title="No refusals" />
          ) : (
            <Table label={`Refusals of ${customer.name}`} rows={items.slice(0, REFUSALS)} columns={refusalColumns} />
          )
        }
      </QueryResult>
    </Panel>
  );
}
