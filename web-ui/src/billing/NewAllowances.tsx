// The allowances before and after a change of seats or plan.
import { Text } from '@mantine/core';
import type { Schemas } from '../api/client';
import { overageText } from '../format/units';
import { EACH, grouped } from '../meters/text';

function allowanceText(terms?: Schemas['AllowanceTerms'] | null): string {
  if (!terms) return 'none';
  const { allowance = null, period } = terms;
  return allowance === null ? 'unlimited' : `${grouped(allowance)} ${EACH[period]}`;
}

export function NewAllowances({ meters = [], backdated }: Partial<Schemas['ChangePreview']>) {
  return (
    <>
      {meters.map(({ meter, before, after, overage_used }) => {
        const [now, then] = [allowanceText(before), allowanceText(after)];
        return (
          <Text key={meter} size="sm">
            Allowance of {meter}: <b>{then}</b> ({then === now ? 'as now' : `now ${now}`}).
            {after && after.overage !== 0 && ` ${overageText(meter, after)}.`}
            {overage_used > 0 && ` The ${grouped(overage_used)} ${meter} of extra use so far can still be invoiced.`}
          </Text>
        );
      })}
      {backdated && (
        <Text size="sm">
          You get the larger allowance for the whole current period, so it is charged from the start of that period.
        </Text>
      )}
    </>
  );
}
