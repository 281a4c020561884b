// The one list of everything that needs a person, the most serious first.
import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { billing } from '../../api/billing';
import type { Schemas } from '../../api/client';
import type { Cluster, Summary } from '../../api/queries';
import { grantQuery } from '../../api/sites';
import { useCheckedOffers } from '../../billing/useCheckedOffers';
import { withReadableTimes } from '../../format/time';
import { useMailFailure } from '../../mail/MailWarning';
import { withCode } from '../../ui/Callout';
import { Panel } from '../../ui/PageLayout';
import { Status } from '../../ui/Status';
import { ofCluster, ofGrant, ofLicenses, ofOffers, ofSales, ofStripe, type Problem } from './problems';

/** With more rows, this month's money would be below a laptop's screen. */
const SHOWN = 6;

interface Sources {
  summary?: Summary;
  cluster?: Cluster;
  sales?: Schemas['SalesFigures'];
}

function useProblems({ summary, cluster, sales }: Sources): Problem[] {
  const grant = useQuery({ ...grantQuery, enabled: cluster?.site === true }).data;
  const stripe = useQuery({ ...billing.settings, enabled: Boolean(sales) }).data;
  const mail = useMailFailure();
  const { offers } = useCheckedOffers();
  const others: Problem[] = [
    ...ofGrant(grant),
    ...ofStripe(stripe),
    ...(mail ? [{ tone: 'bad', ...mail, action: 'Open the mail settings', link: { to: '/mail' } } as const] : []),
    ...ofSales(sales),
    ...ofOffers(offers),
    ...ofLicenses(summary),
  ];
  return [...ofCluster(cluster, others), ...others].sort(
    (one, other) => Number(other.tone === 'bad') - Number(one.tone === 'bad'),
  );
}

export function NeedsAttention(sources: Sources) {
  const problems = useProblems(sources);
  const [showsAll, setShowsAll] = useState(false);
  // A cluster without licenses starts with the checklist.
  if (problems.length === 0 && !sources.summary?.all.licenses) return null;
  const toggle = problems.length > SHOWN && (
    <Button variant="default" size="compact-xs" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
      {showsAll ? 'Show fewer' : `Show all ${problems.length}`}
    </Button>
  );
  const isKnown = sources.cluster && (sources.cluster.site || sources.sales);
  return (
    <Panel title="Needs attention" actions={toggle} flush={problems.length > 0}>
      {problems.length > 0 ? (
        <ul className="problems" aria-label="Needs attention">
          {problems.slice(0, showsAll ? undefined : SHOWN).map((problem) => (
            <Row key={keyOf(problem, problems)} {...problem} />
          ))}
        </ul>
      ) : isKnown ? (
        <Status tone="good">Nothing needs your attention.</Status>
      ) : (
        <Status tone="quiet">Checking…</Status>
      )}
    </Panel>
  );
}

/** Rows arrive at different times, and a focused link must keep its target. Two rows can have the same title. */
const keyOf = (problem: Problem, all: Problem[]) =>
  `${problem.title} ${all.filter(({ title }) => title === problem.title).indexOf(problem)}`;

function Row({ tone, title, detail, action, link }: Problem) {
  return (
    <li>
      <Status tone={tone}>
        <span>
          <b>{title}</b> <span className="dim">{detail && withCode(withReadableTimes(detail))}</span>
        </span>
      </Status>
      <Button
        variant="default"
        size="compact-sm"
        renderRoot={(props) => <Link {...link} {...props} aria-description={title} />}
      >
        {action}
      </Button>
    </li>
  );
}
