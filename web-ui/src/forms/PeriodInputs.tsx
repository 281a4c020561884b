import { Problem } from '../api/client';
import { UTC } from '../format/timeZone';
import { DayInput } from './LastDayInput';
import { sentence } from './useFieldErrors';

type Days = { first: string; last: string };

/** Why the server refused the start of a period. */
export function periodError(error: Error | null) {
  const refusal = error instanceof Problem && error.fields.find(({ field }) => field === 'from');
  return refusal && sentence(refusal.problem);
}

/** The first and the last day of a report. */
export function PeriodInputs(props: { days: Days; onChange: (days: Days) => void; error: Error | null; size?: 'xs' }) {
  return (['first', 'last'] as const).map((edge) => (
    <DayInput
      key={edge}
      size={props.size}
      label={`${edge === 'first' ? 'First' : 'Last'} day (${UTC})`}
      value={props.days[edge]}
      error={edge === 'first' && periodError(props.error)}
      onChange={(event) => props.onChange({ ...props.days, [edge]: event.currentTarget.value })}
    />
  ));
}
