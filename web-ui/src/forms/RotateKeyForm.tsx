import { Radio, Stack } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { api } from '../api/client';
import { type License, queries } from '../api/queries';
import { useAccount } from '../auth/login';
import { useDraft } from '../drafts';
import { quantity } from '../format/refusal';
import { countsComputers } from '../format/seats';
import { addMonths, endOfDay, today } from '../format/time';
import { Callout } from '../ui/Callout';
import { SaveDialog } from '../ui/SaveDialog';
import { LastDayInput } from './LastDayInput';

const DATE = 'Choose today or a later date.';

export function RotateKeyForm(props: { license: License; onClose: () => void; onDone: (key: string) => void }) {
  const { license, onClose } = props;
  const isActivated = countsComputers(license);
  const isStaff = useAccount()?.customer === undefined;
  const isSite = useQuery({ ...queries.cluster, enabled: isStaff }).data?.site === true;
  const cost = isStaff && !isSite ? 'This uses no moves.' : 'Each that may still run offline uses one move.';
  const form = useForm({
    initialValues: { old: 'stops' as 'stops' | 'overlaps' | 'leaked', until: addMonths(today(), 1) },
    validate: { until: (date, { old }) => (old === 'overlaps' && !date ? DATE : null) },
  });
  useDraft(form);
  return (
    <SaveDialog
      title="Create a new license key"
      submit="Create new key"
      danger={form.values.old !== 'overlaps'}
      form={form}
      fields={{ old_key_until: { input: 'until', message: DATE } }}
      send={({ old, until }, header) =>
        api.POST('/api/v1/licenses/{id}/rotate-key', {
          params: { path: { id: license.id }, header },
          body: { stops: {}, overlaps: { old_key_until: endOfDay(until) }, leaked: { end_sessions: true } }[old],
        })
      }
      onDone={({ license_key }) => {
        onClose();
        props.onDone(license_key);
      }}
      onClose={onClose}
    >
      <Radio.Group label={`The old key, which ends with ${license.key_hint}`} {...form.getInputProps('old')}>
        <Stack gap="sm" mt="xs">
          <Radio
            value="stops"
            label="Stops working now"
            description={
              license.at_site
                ? "The site's applications use the keys of its pools, which stay."
                : isActivated
                  ? 'Activated computers keep working, but every other computer needs the new key.'
                  : 'Live sessions continue, but every new start needs the new key.'
            }
          />
          <Radio
            value="overlaps"
            label="Works until a date"
            description="Both keys work, so there is time to hand out the new one."
          />
          <Radio
            value="leaked"
            label={isActivated ? 'Has leaked: deactivate all computers too' : 'Has leaked: end live sessions too'}
            description={
              isActivated
                ? `Stops the key now and deactivates ${quantity(license.seats.in_use, 'computer')}. ${cost}`
                : `Stops the key now and ends ${quantity(license.seats.sessions, 'session')}.`
            }
          />
        </Stack>
      </Radio.Group>
      {form.values.old === 'overlaps' && (
        <LastDayInput label="Last day of the old key" {...form.getInputProps('until')} />
      )}
      {license.previous_key && (
        <Callout tone="warn">{`The key before it, which ends with ${license.previous_key.key_hint}, stops working now in any case.`}</Callout>
      )}
    </SaveDialog>
  );
}
