// The values of a plan's units in its form.
import type { Plan } from '../../api/queries';
import { countsInput, countsProblem, parseCounts } from '../../format/units';

type Optional = number | '';

export function toUnitValues(plan?: Plan) {
  const defaultUse = countsInput(plan?.default_use ?? {});
  return {
    units: Object.entries(plan?.units ?? {}).map(([name, { amount, counting }]) => ({
      name,
      amount: amount as Optional,
      counting: counting ?? 'sum',
    })),
    counted_features: Object.entries(plan?.counted_features ?? {}).map(([name, { unit, cost }]) => ({
      name,
      unit,
      cost: cost as Optional,
    })),
    /** What happens to a request that names no units. */
    unnamed: (defaultUse ? 'charge' : plan?.default_use ? 'seat' : 'refuse') as 'charge' | 'seat' | 'refuse',
    default_use: defaultUse,
  };
}

const stored = (name: string) => name.trim().toLowerCase();

type UnitValues = ReturnType<typeof toUnitValues>;

export const unitTerms = ({ units, counted_features, unnamed, default_use }: UnitValues) => ({
  units: Object.fromEntries(
    units.map(({ name, amount, counting }) => [stored(name), { amount: Number(amount), counting }]),
  ),
  counted_features: Object.fromEntries(
    counted_features.map(({ name, unit, cost }) => [stored(name), { unit, cost: Number(cost) }]),
  ),
  default_use: units.length === 0 ? null : { charge: parseCounts(default_use), seat: {}, refuse: null }[unnamed],
});

function nameProblem(name: string, { units, counted_features }: UnitValues) {
  if (!/^[a-z0-9][a-z0-9_./+-]{0,39}$/.test(stored(name)))
    return 'Use 1 to 40 letters, digits and _ - . / +, starting with a letter or a digit.';
  const namesakes = [...units, ...counted_features].filter((other) => stored(other.name) === stored(name));
  return namesakes.length > 1 ? 'Use each name once.' : null;
}

const numberProblem = (number: Optional) => (number === '' ? 'Enter a number.' : null);

export const UNIT_CHECKS = {
  units: { name: nameProblem, amount: numberProblem },
  counted_features: { name: nameProblem, cost: numberProblem },
  default_use: (text: string, { units, unnamed }: UnitValues) =>
    units.length > 0 && unnamed === 'charge' ? countsProblem(text.trim() || '?') : null,
};
