// The overview: what needs attention, then money and use over time, then the rest. It leaves out what this cluster does
// not use.

import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { billing } from '../api/billing';
import { type Cluster, queries, type Summary } from '../api/queries';
import { useCluster } from '../api/useCluster';
import { MoneyReceived } from '../billing/MoneyReceived';
import { clusterHealth } from '../format/cluster';
import { useBranding } from '../shell/branding';
import { useSellsSessions } from '../shell/usePages';
import { PageLayout, Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { Status } from '../ui/Status';
import { SuccessMetrics } from './cluster/SuccessMetrics';
import { Checklist } from './overview/Checklist';
import { DailyPeaks } from './overview/DailyPeaks';
import { InUse } from './overview/InUse';
import { ByProduct, Ends, LatestRefusals, Pools } from './overview/lists';
import { NeedsAttention } from './overview/NeedsAttention';

export function Page() {
  const summary = useQuery(queries.summary);
  const { data: cluster, last } = useCluster();
  // Poll rarely, because the server reads the whole history of sales for this call.
  const sales = useQuery({
    ...billing.statistics,
    refetchInterval: 60_000,
    enabled: Boolean(cluster && !cluster.site),
  }).data;
  const sellsSessions = useSellsSessions();
  const hasLicenses = Boolean(summary.data?.all.licenses);
  return (
    <PageLayout title="Overview" about={useBranding().all?.name}>
      <NeedsAttention summary={summary.data} cluster={cluster} sales={sales} />
      <QueryResult query={summary}>
        {(summary) => (
          <>
            <div className="panels">
              {sales && <MoneyReceived statistics={sales} onOverview />}
              <DailyPeaks summary={summary} />
            </div>
            <InUse all={summary.all} />
            <Checklist summary={summary} />
            {hasLicenses && <Lists summary={summary} isSite={last?.site} />}
          </>
        )}
      </QueryResult>
      {hasLicenses && sellsSessions && <SuccessMetrics />}
      {cluster && <Health cluster={cluster} />}
    </PageLayout>
  );
}

function Lists({ summary, isSite }: { summary: Summary; isSite?: boolean }) {
  return (
    <>
      <div className="panels">
        {isSite ? <Pools /> : <ByProduct summary={summary} />}
        <Ends summary={summary} />
      </div>
      <LatestRefusals />
    </>
  );
}

/** Any other state is a row of *Needs attention*. */
function Health({ cluster }: { cluster: Cluster }) {
  const { tone, sentence, more } = clusterHealth(cluster);
  if (tone !== 'good') return null;
  return (
    <Panel
      title="Cluster"
      actions={
        <Link to="/cluster" className="more">
          Show nodes
        </Link>
      }
    >
      <div className="row">
        <Status tone={tone}>{sentence}</Status>
        <Text size="xs" c="dimmed">
          {more}
        </Text>
      </div>
    </Panel>
  );
}
