// One figure for each kind of license that the customers have.
import { Link } from '@tanstack/react-router';
import type { Schemas } from '../../api/client';
import type { Summary } from '../../api/queries';
import type { Kind } from '../../format/kinds';
import { quantity } from '../../format/refusal';
import { Figure } from '../../ui/Figure';
import { Panel } from '../../ui/PageLayout';
import { CountBar } from '../../ui/SeatUsage';

type Label = { name: string; to: '/seats' | '/licenses' | '/sales'; about?: (all: Summary['all']) => string | false };

const LABELS: { [kind in Kind]: Label } = {
  floating: {
    name: 'Floating seats',
    to: '/seats',
    about: ({ ghosts }) => ghosts > 0 && `${quantity(ghosts, 'offline app')} may still run`,
  },
  named: { name: 'Assigned to people', to: '/licenses' },
  activation: { name: 'Computers', to: '/licenses' },
  trial: { name: 'Trials', to: '/sales' },
  units: {
    name: 'Scarcest unit',
    to: '/seats',
    about: ({ waiting }) => waiting > 0 && `${quantity(waiting, 'request')} waiting`,
  },
};

export function InUse({ all }: Pick<Summary, 'all'>) {
  // Take the first total of each kind, which is the unit that is closest to its limit.
  const firsts = all.totals.filter(({ kind }, place, totals) => totals[place - 1]?.kind !== kind);
  if (firsts.length === 0) return null;
  return (
    <Panel title="In use now">
      <div className="figures">
        {firsts.map((total) => (
          <Total key={total.kind} total={total} all={all} />
        ))}
      </div>
    </Panel>
  );
}

function Total({ total, all }: { total: Schemas['Total']; all: Summary['all'] }) {
  const { name, to, about } = LABELS[total.kind];
  const [used, ...rest] = total.text.split(' ');
  return (
    <Figure name={name} about={about?.(all)}>
      <Link to={to} className="figure-link">
        {used} <small>{rest.join(' ')}</small>
      </Link>
      <div className="card-bar">
        <CountBar count={total} />
      </div>
    </Figure>
  );
}
