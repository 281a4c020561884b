// Changes the end of a license: by a year or a month, to a date, or to none.
import { Radio, Stack } from '@mantine/core';
import { api, type Schemas } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import { StripeSetsEnd } from '../billing/StripeSetsEnd';
import { useDraftValue } from '../drafts';
import { followsStripe } from '../format/billing';
import { extendedUntil, thenText, waitingTerm } from '../format/license';
import { dateInputValue, dateText, endOfDay, isDate, today } from '../format/time';
import { vendorZone } from '../format/timeZone';
import { Callout } from '../ui/Callout';
import { FactList } from '../ui/FactList';
import { FormDialog } from '../ui/FormDialog';
import { fieldErrors } from './fieldErrors';
import { LastDayInput } from './LastDayInput';

type Choice = '1y' | '1mo' | 'date' | 'never';

/** The new last day, which is `null` for no end and empty while no date is chosen, and the request that sets it. */
function extension(license: License, choice: Choice, date: string): [string | null, Schemas['Extension']] {
  if (choice === 'never') return [null, { expires_at: null }];
  if (choice === 'date') return [isDate(date) ? date : '', { expires_at: endOfDay(date) }];
  return [extendedUntil(license, choice === '1y' ? 12 : 1), { by: choice }];
}

export function ExtendForm({ license, onClose }: { license: License; onClose: () => void }) {
  const { fell_back } = license;
  const end = fell_back?.at ?? license.expires_at;
  const before = dateInputValue(end);
  const first: Choice = before ? '1y' : 'date';
  const [{ choice, date }, setEnd] = useDraftValue({ choice: first as Choice, date: before });
  const [until, request] = extension(license, choice, date);
  const save = useSave({
    send: (body: typeof request, header) =>
      api.POST('/api/v1/licenses/{id}/extend', { params: { path: { id: license.id }, header }, body }),
    successMessage: (after) =>
      after.expires_at
        ? `The license ends on ${dateText(after.expires_at)}${thenText(after)}.`
        : 'The license never ends.',
    onDone: onClose,
  });
  const { at, all } = fieldErrors(save.error, ['expires_at']);
  const option = (value: Choice) => ({ value, 'data-autofocus': value === first || undefined });
  const from = fell_back || before < today() ? ' from today' : '';
  return (
    <FormDialog
      title="Extend the license"
      submit="Save"
      busy={save.isPending}
      waits={until === ''}
      error={all && choice === 'date' ? null : save.error}
      // The stored end may have a time of day, which an unchanged date must not move.
      onSubmit={() => (until === before && !fell_back ? onClose() : save.mutate(request))}
      onClose={onClose}
    >
      {followsStripe(license) && <StripeSetsEnd />}
      {fell_back && (
        <Callout>{`The license is on ${license.plan.name}. Extending it brings back ${fell_back.from.name}.`}</Callout>
      )}
      <Radio.Group label="Extend" value={choice} onChange={(value) => setEnd({ choice: value as Choice, date })}>
        <Stack gap={6} mt={6}>
          {before && <Radio label={`By a year${from}`} {...option('1y')} />}
          {before && <Radio label={`By a month${from}`} {...option('1mo')} />}
          <Radio label="Until a date" {...option('date')} />
          <Radio label="Without an end" {...option('never')} />
        </Stack>
      </Radio.Group>
      {choice === 'date' && (
        <LastDayInput
          value={date}
          error={at.expires_at && `Choose a date after the license's first day, ${dateText(license.starts_at)}.`}
          onChange={(event) => setEnd({ choice, date: event.currentTarget.value })}
        />
      )}
      <Comparison license={{ ...license, expires_at: end }} until={until} />
    </FormDialog>
  );
}

function Comparison({ license, until }: { license: License; until: string | null }) {
  const { expires_at } = license;
  const term = waitingTerm(license);
  const newEnd = until && dateText(endOfDay(until));
  const shortens = until && (expires_at ? until < dateInputValue(expires_at) : !term);
  return (
    <>
      <Callout>
        <FactList
          facts={{
            'Current end': expires_at ? dateText(expires_at) : (term ?? 'never'),
            'New end': <b aria-live="polite">{(newEnd ?? 'never') || '–'}</b>,
            'Time zone': vendorZone(),
          }}
        />
      </Callout>
      {shortens && (
        <Callout tone="warn" title="This shortens the license" alert>
          {until < today() ? 'The new end is in the past.' : `The customer loses the time after ${newEnd}.`}
        </Callout>
      )}
    </>
  );
}
