import { SegmentedControl, Select } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import {
  type Curve,
  type Forecast,
  type HeatMap,
  type Idle,
  type Peaks,
  type StatisticParameters,
  startOfPeriod,
  statisticQuery,
  utcOffsetMinutes,
  type Versions,
  type WhatIf,
} from '../api/analytics';
import { api, body } from '../api/client';
import type { License } from '../api/queries';
import { ActivationsPlot } from '../computers/ActivationsPlot';
import type { UsageFilters } from '../filters';
import { gapsText } from '../format/gaps';
import { quantity } from '../format/refusal';
import { countsComputers, isUnlimited } from '../format/seats';
import { dateText, dateTimeText, durationText } from '../format/time';
import { UTC } from '../format/timeZone';
import { LicenseSelect } from '../forms/LicenseSelect';
import { CurvePlot } from '../plots/CurvePlot';
import { HeatPlot } from '../plots/HeatPlot';
import { PeaksPlot } from '../plots/PeaksPlot';
import { WhatIfPlot } from '../plots/WhatIfPlot';
import { FactList } from '../ui/FactList';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { countFact } from '../ui/SeatUsage';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';
import { Assignments } from '../usage/Assignments';
import { Avoided } from '../usage/Avoided';
import { SharedStatistics } from '../usage/SharedStatistics';
import { type Statistic, StatisticCards } from '../usage/StatisticCards';
import { StatisticHead } from '../usage/StatisticHead';

const DAYS = [1, 7, 30, 90] as const;
const RANGES = [
  { value: '1', label: '24 hours' },
  { value: '7', label: '7 days' },
  { value: '30', label: '30 days' },
  { value: '90', label: '90 days' },
];

/** The license with this id, or else the one with the most seats in use. */
async function readLicense(id?: string): Promise<License | null> {
  if (id) return body(api.GET('/api/v1/licenses/{id}', { params: { path: { id } } }));
  const query = { sort: 'in_use', order: 'desc', limit: 1 } as const;
  return (await body(api.GET('/api/v1/licenses', { params: { query } }))).items[0] ?? null;
}

export function Page() {
  const { license: id } = useSearch({ from: '/usage' });
  const query = useQuery({
    queryKey: ['licenses', 'for usage', id],
    queryFn: () => readLicense(id),
    placeholderData: keepPreviousData,
  });
  return (
    <PageLayout title="Usage" about="Exact figures, calculated from every seat that was taken and released">
      <QueryResult query={query}>
        {(license) =>
          license === null ? (
            <Panel>
              <EmptyState title="No licenses yet">Usage is recorded from the first license on.</EmptyState>
            </Panel>
          ) : (
            <OfLicense license={license} />
          )
        }
      </QueryResult>
    </PageLayout>
  );
}

function OfLicense({ license }: { license: License }) {
  const { id } = license;
  const { days = 30 } = useSearch({ from: '/usage' });
  const navigate = useNavigate();
  const go = (change: UsageFilters) =>
    navigate({ to: '/usage', search: { license: id, days, ...change }, replace: true });
  const asked = { from: startOfPeriod(days) };
  const isActivated = countsComputers(license);
  // With any number of seats, only the units can be scarce.
  const isPool = license.kind === 'units' && isUnlimited(license.seats.limit);
  const needsPeaks = license.at_site || (!isActivated && !isPool);
  const peaks = useQuery({ ...statisticQuery<Peaks>(id, 'peaks', asked), enabled: needsPeaks });
  return (
    <>
      <Panel
        title={<LicenseSelect value={license} onChange={(id) => go({ license: id })} />}
        actions={
          <SegmentedControl
            size="xs"
            aria-label="Period"
            data={RANGES}
            value={String(days)}
            onChange={(value) => go({ days: DAYS.find((days) => `${days}` === value) })}
          />
        }
      >
        {license.at_site && (
          <Status tone="quiet">
            This license is at a site. The figures have only the times for which its reports were imported.
            {peaks.data && <Purchases peaks={peaks.data} />}
          </Status>
        )}
        {isActivated ? (
          <>
            <StatisticHead
              title={license.trial ? 'Trials per day' : 'Computers per day'}
              license={id}
              statistic="activations"
              asked={asked}
            />
            <ActivationsPlot license={id} days={days} />
          </>
        ) : isPool ? (
          <FactList facts={countFact(license)} wide={['In use']} />
        ) : (
          <>
            <StatisticHead title="Peak usage per hour" license={id} statistic="peaks" asked={asked} />
            <QueryResult query={peaks}>
              {(data) => (
                <>
                  <Missing peaks={data} asked={asked.from} />
                  {data.refusals_counted > 0 && (
                    <Status tone="warn">
                      {`Not included: ${quantity(data.refusals_counted, 'refused attempt')} that usher only counted, because the license was refused too often.`}
                    </Status>
                  )}
                  <PeaksPlot peaks={data} />
                  <Link to="/refusals" search={{ license: id }} className="more statistic-foot">
                    Show refusals
                  </Link>
                </>
              )}
            </QueryResult>
          </>
        )}
      </Panel>
      {isPool ? (
        <>
          <SharedStatistics license={license} asked={asked} />
          <Panel>
            <InUse license={id} />
          </Panel>
        </>
      ) : (
        !isActivated && (peaks.data || !peaks.error) && <Further of={license} asked={asked} />
      )}
    </>
  );
}

/**
 * A site adds up the licenses of one plan and reports their usage under one of them. This names the related licenses.
 */
function Purchases({ peaks: { reported_under, together_with = [] } }: { peaks: Peaks }) {
  if (!reported_under) return together_with.length > 0 && ` They include ${together_with.join(', ')}.`;
  return (
    <>
      {' The site reports it together with '}
      <Link to="/usage" search={{ license: reported_under }}>
        {reported_under}
      </Link>
      .
    </>
  );
}

/** Explains what the statistics lack. */
function Missing({ peaks, asked }: { peaks: Peaks; asked: string }) {
  const { complete, from, gaps, kept_from, erased_at, at_site } = peaks;
  if (gaps) return <Status tone="warn">{gapsText(gaps)}</Status>;
  if (complete || at_site) return null;
  if (erased_at) {
    return (
      <Status tone="quiet">
        Personal data was erased on {dateText(erased_at, UTC)}. Its sessions are not counted.
      </Status>
    );
  }
  const isDropped = kept_from != null && Date.parse(kept_from) > Date.parse(asked);
  if (isDropped && Date.parse(from) === Date.parse(kept_from)) {
    return <Status tone="quiet">History before {dateText(kept_from, UTC)} was deleted, as set under Settings.</Status>;
  }
  return <Status tone="warn">This node joined later and has no older history. Another node may have more.</Status>;
}

/** The other statistics. They need the same history as the peaks, so an error is shown only once, above. */
function Further({ of, asked }: { of: License; asked: StatisticParameters }) {
  const license = of.id;
  const isNamed = of.plan.holder === 'named_user';
  const canRunOut = !isNamed && !isUnlimited(of.seats.limit);
  return (
    <>
      {isNamed ? <Assignments license={of} from={asked.from} /> : <IdleSeats license={license} asked={asked} />}
      <SharedStatistics license={of} asked={asked} />
      <div className="split" data-even>
        <Panel>
          <Busy license={license} asked={{ ...asked, utc_offset: utcOffsetMinutes() }} />
        </Panel>
        <Panel>
          <Durations license={license} asked={asked} />
        </Panel>
        {/* Only a site itself knows when it refused a seat. */}
        {canRunOut && !of.at_site && (
          <Panel>
            <MoreSeats license={license} asked={asked} />
          </Panel>
        )}
        <div className="stack">
          {canRunOut && (
            <Panel>
              <Outlook license={license} />
            </Panel>
          )}
          <Panel>
            <InUse license={license} />
          </Panel>
        </div>
      </div>
    </>
  );
}

const percent = new Intl.NumberFormat('en', { style: 'percent', maximumFractionDigits: 1 });
const decimal = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

function IdleSeats({ license, asked }: { license: string; asked: StatisticParameters }) {
  const idle = useQuery(statisticQuery<Idle>(license, 'idle', asked));
  return (
    <QueryResult query={idle}>
      {({ capacity, max, p95, mean, idle_at_max, idle_at_p95, full_share, paused_seat_hours }) => {
        if (max == null || p95 == null || mean == null || idle_at_max == null || full_share == null) {
          return <EmptyState title="No data for this period">Choose a later one.</EmptyState>;
        }
        const isLimited = !isUnlimited(capacity);
        const enough = `${p95 === 1 ? 'seat was' : 'seats were'} enough`;
        // If all seats were in use, more may have been needed.
        const ofLimit = idle_at_p95 ? `${enough}, ${idle_at_p95} idle` : 'or fewer in use, which is the limit';
        const statistics: Statistic[] = [
          ['Highest', isLimited ? `${max} of ${capacity}` : max, 'seats in use at once'],
          ['95% of the time', p95, isLimited ? ofLimit : enough],
          ['On average', decimal.format(mean), 'seats in use'],
          ['Never needed', idle_at_max, `of ${quantity(capacity, 'seat')}`],
          ['All seats in use', percent.format(full_share), 'of the time'],
        ];
        const returned: Statistic[] = paused_seat_hours
          ? [['Came back', decimal.format(paused_seat_hours), 'seat-hours, from paused apps']]
          : [];
        return <StatisticCards statistics={[...statistics.slice(0, isLimited ? undefined : 3), ...returned]} />;
      }}
    </QueryResult>
  );
}

function Busy({ license, asked }: { license: string; asked: StatisticParameters }) {
  const heat = useQuery(statisticQuery<HeatMap>(license, 'heat-map', asked));
  return (
    <>
      <StatisticHead
        title="Usage by hour of the week"
        about="Average seats in use, in your time zone"
        license={license}
        statistic="heat-map"
        asked={asked}
      />
      <QueryResult query={heat}>{(data) => <HeatPlot heat={data} />}</QueryResult>
    </>
  );
}

function Durations({ license, asked }: { license: string; asked: StatisticParameters }) {
  const curve = useQuery(statisticQuery<Curve>(license, 'duration-curve', asked));
  return (
    <>
      <StatisticHead
        title="Usage by share of time"
        about="How many seats were in use, and for how much of the time"
        license={license}
        statistic="duration-curve"
        asked={asked}
      />
      <QueryResult query={curve}>{(data) => <CurvePlot curve={data} />}</QueryResult>
    </>
  );
}

const HOLDS = [
  { value: '', label: 'the usual duration' },
  { value: '900', label: '15 minutes' },
  { value: '3600', label: '1 hour' },
  { value: '14400', label: '4 hours' },
  { value: '28800', label: '8 hours' },
];

const FROM_WHERE: { [is in WhatIf['hold_is']]: string } = {
  given: 'as selected',
  median: 'the median of the sessions in this period',
  assumed: 'because no session ended in this period',
};

function MoreSeats({ license, asked }: { license: string; asked: StatisticParameters }) {
  const [hold, setHold] = useState('');
  const with_hold = { ...asked, hold_seconds: hold ? Number(hold) : undefined };
  const whatIf = useQuery(statisticQuery<WhatIf>(license, 'what-if', with_hold));
  return (
    <>
      <StatisticHead
        title="With more seats"
        about="How many refusals more seats would have avoided"
        license={license}
        statistic="what-if"
        asked={with_hold}
      />
      <QueryResult query={whatIf}>
        {(data) =>
          data.waits ? (
            <Avoided whatIf={data} />
          ) : data.refusals === 0 ? (
            <NoneRefused whatIf={data} />
          ) : (
            <>
              <p className="say">
                {quantity(data.refusals, 'refusal')} because no seat was free. <Enough whatIf={data} />
                {onRecord(data)}
              </p>
              <WhatIfPlot whatIf={data} />
              <div className="assumed">
                <span className="dim small">
                  Assumes that each user would have kept the seat for <b>{durationText(data.hold_seconds)}</b>,{' '}
                  {FROM_WHERE[data.hold_is]}.
                </span>
                <Select
                  size="xs"
                  w={170}
                  allowDeselect={false}
                  aria-label="Assumed duration of a session"
                  data={HOLDS}
                  value={hold}
                  onChange={(value) => setHold(value ?? '')}
                />
              </div>
            </>
          )
        }
      </QueryResult>
    </>
  );
}

/** A sentence that says since when refusals are recorded, if that is later than requested. */
const onRecord = ({ complete, from }: WhatIf) =>
  complete ? '' : ` Refusals are recorded since ${dateTimeText(from)}. There may have been more before.`;

function NoneRefused({ whatIf }: { whatIf: WhatIf }) {
  if (Date.parse(whatIf.from) >= Date.parse(whatIf.to)) {
    return <EmptyState title="No data for this period">Choose a later one.</EmptyState>;
  }
  return (
    <EmptyState title="There was always a free seat">
      More seats would have made no difference.{onRecord(whatIf)}
    </EmptyState>
  );
}

function Enough({ whatIf: { items, refusals } }: { whatIf: WhatIf }) {
  const [one] = items;
  const enough = items.find(({ left }) => left === 0);
  if (enough?.seats === 1) return <>One more seat would have avoided {refusals === 1 ? 'it' : 'all of them'}.</>;
  return (
    <>
      {one && <>One more seat would have avoided {one.avoided.toLocaleString('en')}</>}
      {enough ? <>; {enough.seats} more, all of them.</> : '.'}
    </>
  );
}

function Outlook({ license }: { license: string }) {
  const asked = { utc_offset: utcOffsetMinutes() };
  const forecast = useQuery(statisticQuery<Forecast>(license, 'forecast', asked));
  return (
    <>
      <StatisticHead
        title="When the seats run out"
        about="Trend of the daily peaks in up to 13 weeks"
        license={license}
        statistic="forecast"
        asked={asked}
      />
      <QueryResult query={forecast}>{(data) => <Outlooked forecast={data} />}</QueryResult>
    </>
  );
}

function Outlooked({ forecast }: { forecast: Forecast }) {
  const { verdict, days, days_needed, capacity, level, weekly_low, weekly_likely, weekly_high } = forecast;
  if (verdict === 'too_little_data') {
    return (
      <EmptyState title="Too early to say">
        A forecast needs {days_needed} full days. There {days === 1 ? 'is 1' : `are ${days}`} so far.
      </EmptyState>
    );
  }
  const text = {
    reached: 'The busiest days already use all seats.',
    expected: `All seats will be in use around ${forecast.likely ? dateText(forecast.likely, UTC) : ''}.`,
    not_within_a_year: 'Not within a year at the current trend.',
  }[verdict];
  const [earliest, latest] = [forecast.earliest, forecast.latest];
  return (
    <>
      <p className="say">
        <Status tone={verdict === 'not_within_a_year' ? 'good' : 'warn'}>{text}</Status>
      </p>
      <p className="dim small">
        {verdict === 'expected' && earliest && (
          <>
            Between {dateText(earliest, UTC)} and {latest ? dateText(latest, UTC) : 'more than a year from now'}, with
            nine chances in ten.{' '}
          </>
        )}
        {verdict === 'not_within_a_year' && earliest && <>In the worst case, from {dateText(earliest, UTC)}. </>}
        The busiest weekday peaks near {decimal.format(level ?? 0)} of {capacity} seats and changes by{' '}
        {signed(weekly_likely)} seats per week ({signed(weekly_low)} to {signed(weekly_high)}), based on {days} days.
      </p>
    </>
  );
}

const signed = (statistic: number | null | undefined) =>
  new Intl.NumberFormat('en', { maximumFractionDigits: 2, signDisplay: 'exceptZero' }).format(statistic ?? 0);

function InUse({ license }: { license: string }) {
  const versions = useQuery(statisticQuery<Versions>(license, 'versions', {}));
  return (
    <>
      <StatisticHead title="Versions in use now" license={license} statistic="versions" asked={{}} />
      <QueryResult query={versions}>
        {({ items }) =>
          items.length === 0 ? (
            <EmptyState title="No seats in use" />
          ) : (
            <Table
              label="Versions in use"
              rows={items}
              id={({ app, version, sdk }) => `${app} ${version} ${sdk}`}
              columns={[
                {
                  label: 'Application',
                  wrap: true,
                  cell: ({ app, version }) => [app, version].filter(Boolean).join(' ') || 'unknown',
                },
                { label: 'SDK', wrap: true, cell: ({ sdk }) => sdk ?? null },
                { label: 'Users or devices', align: 'right', cell: ({ holders }) => holders },
                { label: 'Sessions', align: 'right', cell: ({ sessions }) => sessions },
              ]}
            />
          )
        }
      </QueryResult>
    </>
  );
}
