// Explains the errors that applications show when they cannot start. It lists only the errors that the customer's kinds
// of license can cause.
import { Text } from '@mantine/core';
import { useQueries, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { type License, queries } from '../../api/queries';
import { refusals } from '../../api/refusals';
import { isFull, scarceKind } from '../../format/kinds';
import { supportLink, useBranding } from '../../shell/branding';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { Status } from '../../ui/Status';

export function Page() {
  const { name, support } = useBranding();
  const licenses = useQuery({ ...queries.allLicenses, refetchInterval: 10_000 }).data?.items ?? [];
  const kinds = licenses.length > 0 ? [...new Set(licenses.map(({ kind }) => kind))] : (['floating'] as const);
  const all = useQueries({ queries: kinds.map(refusals.help) }).flatMap(({ data }) => data?.items ?? []);
  // It is normal that all computers or named seats are taken, so only floating seats and units count as full.
  const isShared = (license: License) => ['floating', 'units'].includes(scarceKind(license));
  const full = licenses.filter((license) => license.status === 'active' && isShared(license) && isFull(license.count));
  const stopped = licenses.filter(({ status }) => status !== 'active');
  return (
    <PageLayout title="Help with errors" about="Messages that applications show, and what to do">
      {(full.length > 0 || stopped.length > 0) && (
        <Panel title="Licenses with a problem">
          <ul className="plain">
            {[...full, ...stopped].map((license) => (
              <li key={license.id}>
                <Status tone="warn">
                  <span>
                    <Link to="/portal/licenses/$id" params={{ id: license.id }}>
                      {license.product.name} {license.plan.name}
                    </Link>
                    : {license.status === 'active' ? `${license.count.text} in use` : license.status.replace('_', ' ')}
                  </span>
                </Status>
              </li>
            ))}
          </ul>
        </Panel>
      )}
      <Panel flush>
        <dl className="refusals">
          {[...new Map(all.map((help) => [help.title, help])).values()].map(({ code, title, next }) => (
            <div key={title}>
              <dt>
                <b>{title}</b> <span className="mono dim">{code}</span>
              </dt>
              <dd>{next.join(' ')}</dd>
            </div>
          ))}
        </dl>
      </Panel>
      <Panel title="Still stuck?">
        <Text size="sm">
          {support ? (
            <>
              Contact {name}: <a href={supportLink(support)}>{support}</a>. Include the message and the last 5
              characters of the license key.
            </>
          ) : (
            'Contact your vendor. Include the message and the last 5 characters of the license key.'
          )}
        </Text>
      </Panel>
    </PageLayout>
  );
}
