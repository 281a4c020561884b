// The connection to Stripe, the rules of billing, and Stripe's prices.
import { Button, Group, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { type BillingSettings, billing } from '../../api/billing';
import { api } from '../../api/client';
import { queries } from '../../api/queries';
import { useSave } from '../../api/useSave';
import { usePermissions } from '../../auth/login';
import { LastRefusal } from '../../billing/LastRefusal';
import { priceText } from '../../format/price';
import { quantity } from '../../format/refusal';
import { Callout } from '../../ui/Callout';
import { ShortId } from '../../ui/CopyIcon';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { FactList } from '../../ui/FactList';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';
import { Status } from '../../ui/Status';
import { Table } from '../../ui/Table';
import { RelativeTime } from '../../ui/Time';
import { useDialog } from '../../ui/useDialog';
import { AdoptForm } from './AdoptForm';
import { ConnectForm, DisconnectForm, ON_DISPUTE, ON_REFUND, RulesForm } from './stripeForms';
import { TestLicenses } from './TestLicenses';

type Dialog = 'connect' | 'rules' | 'disconnect' | 'adopt';

export function Page() {
  const { dialog, open, close } = useDialog<Dialog>();
  const may = usePermissions();
  const button = (name: Dialog, text: string) =>
    may.administer && (
      <Button variant="default" onClick={() => open(name)}>
        {text}
      </Button>
    );
  return (
    <PageLayout title="Stripe settings" back={{ to: '/sales', name: 'Sales' }}>
      <QueryResult query={useQuery({ ...billing.settings, refetchInterval: 3000 })}>
        {(settings) => (
          <>
            {settings.connected ? (
              <>
                <Panel
                  title="Connection"
                  actions={
                    <>
                      {button('connect', 'Edit connection')}
                      {button('disconnect', 'Disconnect')}
                    </>
                  }
                >
                  <Connection settings={settings} />
                </Panel>
                <Panel title="Rules" actions={button('rules', 'Edit rules')}>
                  <Rules settings={settings} />
                </Panel>
                <Prices action={button('adopt', 'Adopt existing subscribers')} />
              </>
            ) : (
              <Panel>
                <EmptyState title="Stripe is not connected" action={button('connect', 'Connect Stripe')}>
                  An owner connects it with an API key. Free plans and trials work without Stripe.
                </EmptyState>
              </Panel>
            )}
            {dialog === 'connect' && <ConnectForm settings={settings} onClose={close} />}
            {dialog === 'rules' && <RulesForm settings={settings} onClose={close} />}
            {dialog === 'adopt' && <AdoptForm onClose={close} />}
            {dialog === 'disconnect' && <DisconnectForm onClose={close} />}
          </>
        )}
      </QueryResult>
    </PageLayout>
  );
}

function Connection({ settings }: { settings: BillingSettings }) {
  const may = usePermissions();
  const test = useSave({ send: (_: undefined) => api.POST('/api/v1/billing/test') });
  const compare = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/billing/sync', { params: { header }, body: { full: true } }),
    successMessage: () => 'The comparison has started.',
  });
  const repair = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/billing/webhook-endpoint', { params: { header } }),
    onDone: () => test.mutate(undefined),
  });
  const needsRepair = test.data?.checks.some(({ name, ok }) => name === 'webhook secret' && !ok);
  const error = test.error ?? compare.error ?? repair.error;
  return (
    <Stack>
      <FactList
        facts={{
          Mode: settings.mode === 'live' ? <Status tone="good">Live</Status> : <Status tone="warn">Test</Status>,
          'API key': <span className="mono">…{settings.api_key_hint}</span>,
          'Signing secrets': (
            <span className="mono">{settings.webhook_secret_hints.map((hint) => `…${hint}`).join(', ') || 'none'}</span>
          ),
          'Events read': <RelativeTime time={settings.events_read_at} />,
          'Last comparison': settings.comparing ? 'running' : <RelativeTime time={settings.compared_at} />,
          'Changes waiting': settings.pending,
        }}
      />
      {settings.last_error && <Callout tone="bad">{settings.last_error}</Callout>}
      <LastRefusal />
      {settings.mode === 'live' && <TestLicenses />}
      {may.sell && (
        <Group gap="xs">
          {may.administer && (
            <Button loading={test.isPending} onClick={() => test.mutate(undefined)}>
              Test connection
            </Button>
          )}
          <Button variant="default" loading={compare.isPending} onClick={() => compare.mutate(undefined)}>
            Compare with Stripe now
          </Button>
          {needsRepair && (
            <Button variant="default" loading={repair.isPending} onClick={() => repair.mutate(undefined)}>
              Set up the webhook endpoint
            </Button>
          )}
        </Group>
      )}
      {error && <ErrorMessage error={error} />}
      {test.data && (
        <Callout
          tone={test.data.ok ? undefined : 'bad'}
          title={test.data.ok ? 'All checks passed' : 'A check failed'}
          alert
        >
          {test.data.checks.map(({ name, ok, detail }) => (
            <Status key={name} tone={ok ? 'good' : 'bad'}>
              {name}: {detail}
            </Status>
          ))}
        </Callout>
      )}
    </Stack>
  );
}

function Rules({ settings }: { settings: BillingSettings }) {
  return (
    <FactList
      facts={{
        'Grace after the paid period': quantity(settings.grace_days, 'day'),
        'Full refund or lost dispute': ON_REFUND[settings.on_refund],
        'Open dispute': ON_DISPUTE[settings.on_dispute],
        'Seller on the payment page': settings.managed_payments ? 'Stripe (Managed Payments)' : 'You',
        'Stripe Tax': settings.automatic_tax ? 'On' : 'Off',
        'Billing address': settings.require_address ? 'Required' : 'Optional',
        'Your terms': settings.require_terms ? 'Must be accepted' : 'Not asked for',
        'Promotion codes': settings.promotion_codes ? 'On' : 'Off',
      }}
    />
  );
}

function Prices({ action }: { action: ReactNode }) {
  const plans = useQuery(queries.allPlans).data?.items;
  const planLink = (id: string) => {
    const plan = plans?.find((plan) => plan.id === id);
    return (
      plan && (
        <Link to="/products/$id" params={{ id: plan.product }}>
          {plan.name}
        </Link>
      )
    );
  };
  return (
    <Panel title="Prices at Stripe" actions={action} flush>
      <Text size="sm" c="dimmed" p="md">
        usher never changes a subscription whose price has no plan. To sell a price, add it to the offer of a plan under{' '}
        <Link to="/products">Products</Link>.
      </Text>
      <QueryResult query={useQuery(billing.prices)}>
        {({ items }) =>
          items.length === 0 ? (
            <EmptyState title="Stripe has no prices yet" />
          ) : (
            <Table
              label="Prices at Stripe"
              rows={items}
              id={({ price }) => price.id}
              columns={[
                { label: 'Product', wrap: true, cell: ({ product_name }) => product_name },
                { label: 'Price', cell: ({ price }) => priceText(price) },
                { label: 'Plan', cell: ({ plan_id }) => (plan_id ? planLink(plan_id) : 'Not mapped') },
                { label: 'Id', wide: true, cell: ({ price }) => <ShortId value={price.id} /> },
              ]}
            />
          )
        }
      </QueryResult>
    </Panel>
  );
}
