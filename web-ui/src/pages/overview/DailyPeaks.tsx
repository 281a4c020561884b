// The peak usage of all licenses on each of the last 30 days, if a seat was in use.
import { Link } from '@tanstack/react-router';
import type { Summary } from '../../api/queries';
import { gapsText } from '../../format/gaps';
import { quantity } from '../../format/refusal';
import { dateText } from '../../format/time';
import { UTC } from '../../format/timeZone';
import { BarPlot, shortDay } from '../../plots/Bars';
import { Figure } from '../../ui/Figure';
import { Panel } from '../../ui/PageLayout';
import { Status } from '../../ui/Status';

export function DailyPeaks({ summary: { all, counted_from, days, gaps } }: { summary: Summary }) {
  if (!days.some(({ peak }) => peak > 0)) return null;
  const bars = days.map(({ day, peak }) => ({
    label: shortDay(day),
    title: `${dateText(day, UTC)}: at most ${quantity(peak, 'seat')}`,
    value: peak,
  }));
  return (
    <Panel
      title="Peak usage"
      actions={
        <Link to="/usage" className="more">
          By license
        </Link>
      }
    >
      <div className="figures">
        <Figure name="Today" about="Upper bound">
          {all.peak_today.toLocaleString('en')}
        </Figure>
        <Figure name="Last 30 days" about={counted_from == null && 'Past hours are being counted'}>
          {counted_from == null ? '…' : all.peak_30_days.toLocaleString('en')}
        </Figure>
      </div>
      {gaps && <Status tone="warn">{gapsText(gaps)}</Status>}
      <BarPlot
        label={`Peak usage per day. The highest is ${quantity(all.peak_30_days, 'seat')}.`}
        legend={[{ of: 'peak', text: 'Peak seats in use, summed over licenses' }]}
        name="Peak usage per day"
        rows={[...days].reverse()}
        columns={[
          { label: 'Day', cell: ({ day }) => dateText(day, UTC) },
          { label: 'Peak', align: 'right', cell: ({ peak }) => peak },
        ]}
        bars={bars}
      />
    </Panel>
  );
}
