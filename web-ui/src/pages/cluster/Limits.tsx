import { Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { queries } from '../../api/queries';
import { Warnings } from '../../ui/Callout';
import { CustomerLink } from '../../ui/CustomerName';
import { Panel } from '../../ui/PageLayout';
import { Table } from '../../ui/Table';
import { RelativeTime } from '../../ui/Time';

const EFFECTS = {
  refusals: 'Refusals only counted',
  sessions: 'New sessions rejected',
  changes: 'Changes rejected',
  streams: 'Live views rejected',
  reads: 'Figures rejected',
  memory: 'Share of memory used up',
  checks: 'Checks of a permit rejected',
};

const number = (count: number) => count.toLocaleString('en');

export function Limits() {
  const { data } = useQuery(queries.limits);
  if (!data) return null;
  const { limited, warnings, sessions_stored, settings } = data;
  return (
    <Panel title="Limits for customers">
      <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
        <Warnings warnings={warnings} />
        {limited.length === 0 ? (
          <Text size="sm">No customer was limited in the last 24 hours.</Text>
        ) : (
          <Table
            label="Limited customers"
            rows={limited}
            id={({ customer, license, limit }) => `${license ?? customer} ${limit}`}
            columns={[
              {
                label: 'Customer',
                wrap: true,
                cell: ({ customer, customer_name }) => <CustomerLink id={customer} name={customer_name} />,
              },
              {
                label: 'Limit',
                cell: ({ license, limit }) =>
                  license ? (
                    <Link to="/licenses/$id" params={{ id: license }} title={license}>
                      {EFFECTS[limit]}
                    </Link>
                  ) : (
                    EFFECTS[limit]
                  ),
              },
              { label: 'Calls in 24 hours', align: 'right', cell: ({ calls }) => number(calls) },
              { label: 'Last', cell: ({ last_at }) => <RelativeTime time={last_at} /> },
            ]}
          />
        )}
        <Text size="sm" c="dimmed">
          This node stores {number(sessions_stored)} sessions and has room for {number(settings.sessions_stored_max)}.
          To change a limit, set it under <span className="mono">[limits]</span> in each node's configuration.
        </Text>
      </Stack>
    </Panel>
  );
}
