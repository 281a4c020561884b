// The settings of a plan whose seats end with their sessions.
import { Button, Checkbox, NumberInput, Radio, SimpleGrid, Stack } from '@mantine/core';
import type { UseFormReturnType } from '@mantine/form';
import type { Plan } from '../../api/queries';
import { offlineModes } from '../../format/plan';
import { NUMBER_SETTINGS, numberSettings } from '../../format/planSettings';
import { UnitSettings } from './UnitSettings';
import { canPause, canStartOffline, type Values } from './values';

const SESSIONS_PER_HOLDER = NUMBER_SETTINGS.sessions_per_holder_max.initial;

export function SessionSettings({ form, plan }: { form: UseFormReturnType<Values>; plan?: Plan }) {
  const isLow = plan !== undefined && plan.sessions_per_holder_max < SESSIONS_PER_HOLDER;
  return (
    <Stack gap="sm">
      <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
        {numberSettings(form.values.holder).map(([field, { label, description, min, suffix }]) => (
          <div key={field}>
            <NumberInput
              {...{ label, description, min, suffix }}
              thousandSeparator={suffix ? undefined : ','}
              {...form.getInputProps(field)}
            />
            {field === 'sessions_per_holder_max' && isLow && (
              <Button
                variant="subtle"
                size="compact-xs"
                mt={4}
                onClick={() => form.setFieldValue(field, SESSIONS_PER_HOLDER)}
              >
                Allow {SESSIONS_PER_HOLDER.toLocaleString('en')}, as new plans do
              </Button>
            )}
          </div>
        ))}
      </SimpleGrid>
      <UnitSettings form={form} isNew={!plan} />
      {canPause(form.values) && (
        <NumberInput
          label="Idle app gives its seat back after"
          description="Only if the app marks its work. It takes a seat again when it works."
          placeholder="Never"
          suffix=" min"
          min={0}
          {...form.getInputProps('idle_minutes')}
        />
      )}
      <NumberInput
        label="Seats can be borrowed for"
        description="A borrowed seat works without a connection. At most 365 days."
        placeholder="No borrowing"
        suffix=" days"
        min={0}
        max={365}
        allowDecimal={false}
        {...form.getInputProps('borrow_days')}
      />
      <Radio.Group label="When an app loses its connection" {...form.getInputProps('offline')}>
        <Stack gap={6} mt={6}>
          {offlineModes(form.values.holder).map(({ value, label }) => (
            <Radio key={value} value={value} label={label} />
          ))}
        </Stack>
      </Radio.Group>
      {form.values.offline !== 'strict' && (
        <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
          <NumberInput
            label="App may run offline for"
            description="Then it stops"
            suffix=" h"
            min={0}
            {...form.getInputProps('grace_hours')}
          />
          <NumberInput
            label="Limit of offline apps"
            description="How many may run beyond the seats"
            placeholder={form.values.offline === 'reserved' ? 'One for each seat' : 'No limit'}
            min={0}
            {...form.getInputProps('ghosts_max')}
          />
        </SimpleGrid>
      )}
      {form.values.offline === 'lenient' && (
        <Checkbox
          label="App can start offline"
          description={
            canStartOffline(form.values)
              ? `Also after it was closed online, for as long as it may run offline.${form.values.holder === 'named_user' ? '' : ' Its seat is free for others meanwhile.'}`
              : 'Needs time offline. Not with units or a limit of offline apps: the server cannot count such a start.'
          }
          {...form.getInputProps('offline_start', { type: 'checkbox' })}
          {...(!canStartOffline(form.values) && { checked: false, disabled: true })}
        />
      )}
      <Checkbox
        label="Allow fingerprints from variables"
        description="Containers and Kubernetes need them. Turn this off for desktop apps, whose users could share a seat."
        {...form.getInputProps('allow_variables', { type: 'checkbox' })}
      />
    </Stack>
  );
}
