// Each unit of a license as a bar: used, reserved, set aside for the queue, and free.
import { Button, Group, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { License } from '../api/queries';
import { sharing, type UnitLevel } from '../api/sharing';
import { useIsSite } from '../api/sites';
import { usePermissions } from '../auth/login';
import { isUnlimited } from '../format/seats';
import { dateText } from '../format/time';
import { countsText } from '../format/units';
import { ChangeDialog } from '../preview/ChangeDialog';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { useDialog } from '../ui/useDialog';
import { AddUnitsForm, FurtherUnitForm, OwnUnitsForm, SchedulerToken } from './unitDialogs';
import { useUnitSearch } from './useUnitSearch';

const PARTS = [
  ['in_use', 'in use'],
  ['reserved', 'reserved'],
  ['set_aside', 'set aside for the queue'],
  ['free', 'free'],
] as const;

export function Units({ license }: { license: License }) {
  const { dialog, open, close } = useDialog<'own-units' | 'add-units' | 'further-unit' | 'scheduler'>();
  const query = useQuery(sharing.units(license.id));
  const may = usePermissions();
  const isSite = useIsSite(may.sell);
  const levels = query.data?.units ?? [];
  const units = levels.filter(({ unit }) => unit !== 'seats');
  const limited = levels.filter(({ unit, amount }) => unit !== 'seats' || !isUnlimited(amount) || units.length === 0);
  const { shown, search } = useUnitSearch(limited);
  const maySell = may.sell && units.length > 0 && license.status !== 'revoked';
  const action = (name: Parameters<typeof open>[0], text: string) => (
    <Button variant="default" size="xs" onClick={() => open(name)}>
      {text}
    </Button>
  );
  const actions = (
    <>
      {may.support && action('scheduler', 'Token for a scheduler')}
      {maySell && action('own-units', 'Amounts')}
      {maySell && action('add-units', 'Add until a date')}
      {maySell && !isSite && action('further-unit', 'Further unit')}
    </>
  );
  return (
    <Panel title={license.units ? 'Units' : 'Seats'} actions={actions}>
      <QueryResult query={query}>
        {({ counted_features, default_use, site_notices }) => (
          <div className="unit-levels">
            {site_notices && !license.at_site && <Text size="sm">{site_notices.join(' ')}</Text>}
            {search}
            {shown.map((level) => (
              <Level key={level.unit} license={license} level={level} mayEnd={maySell} />
            ))}
            {units.length > 0 && (
              <Text size="xs" c="dimmed">
                {countsText(counted_features) && `Counted features: ${countsText(counted_features)}. `}A request that
                names no units {default_use ? `takes ${countsText(default_use) || 'only a seat'}` : 'is refused'}.
              </Text>
            )}
          </div>
        )}
      </QueryResult>
      {dialog === 'scheduler' && query.data && (
        <SchedulerToken license={license} unit={units[0]?.unit} onClose={close} />
      )}
      {dialog === 'own-units' && maySell && <OwnUnitsForm license={license} units={units} onClose={close} />}
      {dialog === 'add-units' && maySell && <AddUnitsForm license={license} units={units} onClose={close} />}
      {dialog === 'further-unit' && maySell && <FurtherUnitForm license={license} units={units} onClose={close} />}
    </Panel>
  );
}

function Level({ license, level, mayEnd }: { license: License; level: UnitLevel; mayEnd: boolean }) {
  const { unit, amount, additions } = level;
  const { dialog, open, close } = useDialog<`end-addition:${string}`>();
  // After an amount was lowered, more can be in use than there is.
  const whole = Math.max(1, amount, level.in_use + level.reserved + level.set_aside);
  return (
    <section className="unit-level" aria-label={unit}>
      <header>
        <b>{isUnlimited(amount) && unit === 'seats' ? 'Unlimited seats' : countsText({ [unit]: amount })}</b>
        <div className="unit-parts small">
          {PARTS.filter(([part]) => !license.at_site && (part !== 'set_aside' || level[part] > 0)).map(
            ([part, text]) => (
              <span key={part} data-part={part}>
                {level[part].toLocaleString('en')} {text}
              </span>
            ),
          )}
          {level.only_here && <span>only in this license</span>}
        </div>
      </header>
      <div className="bar" aria-hidden>
        {PARTS.filter(([part]) => part !== 'free' && level[part] > 0).map(([part]) => (
          <div key={part} data-part={part} style={{ width: `${(level[part] / whole) * 100}%` }} />
        ))}
      </div>
      {additions.map(({ id, count, until }) => {
        const text = `${countsText({ [unit]: count })} until ${dateText(until)}`;
        return (
          <Group key={id} gap="xs" className="small">
            <span className="dim">Includes {text}</span>
            {mayEnd && (
              <RowButton of={text} onClick={() => open(`end-addition:${id}`)}>
                End now
              </RowButton>
            )}
            {dialog === `end-addition:${id}` && (
              <ChangeDialog
                title={`End the addition of ${text}`}
                submit="End now"
                danger
                license={license}
                kind="end_addition"
                change={{ id }}
                successMessage={() => 'The addition has ended. Live sessions continue.'}
                onClose={close}
              />
            )}
          </Group>
        );
      })}
    </section>
  );
}
