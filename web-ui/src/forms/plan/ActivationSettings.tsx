// The settings of a plan whose seats are activated computers.

import { Checkbox, NumberInput, SimpleGrid, Stack } from '@mantine/core';
import type { UseFormReturnType } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { Fragment } from 'react';
import { computers } from '../../api/computers';
import { Callout } from '../../ui/Callout';
import { SeatsInput } from '../SeatsInput';
import type { Values } from './values';

type Form = UseFormReturnType<Values>;

const DAYS = { suffix: ' days', min: 0 };

export function OfflineFor({ form }: { form: Form }) {
  const isForever = form.values.is_forever;
  return (
    <Stack gap={6}>
      <NumberInput
        label="Works offline for"
        description={`After its last check with this server${form.values.kind === 'trial' ? ', at most until the trial ends' : ''}`}
        {...DAYS}
        {...form.getInputProps('offline_days')}
        {...(isForever && { value: '', placeholder: 'forever', disabled: true })}
      />
      {form.values.kind !== 'trial' && (
        <Checkbox size="xs" label="Forever" {...form.getInputProps('is_forever', { type: 'checkbox' })} />
      )}
    </Stack>
  );
}

/** A command that wraps only between its words. */
function Command({ text }: { text: string }) {
  return (
    <code>
      {text.split(' ').map((word, place) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the words of a text have nothing but their place
        <Fragment key={place}>
          <span className="whole">{word}</span>{' '}
        </Fragment>
      ))}
    </code>
  );
}

export function ForeverWarning({ product }: { product: string }) {
  const installed = useQuery(computers.endlessCertificate).data;
  const others = installed?.products ?? [];
  const isCovered = installed?.is_usable && (others.length === 0 || others.includes(product));
  // A new certificate replaces the installed one.
  const products = [...new Set([...others, product])].map((code) => `--product ${code}`).join(' ');
  return (
    <Callout tone="warn" title="An endless permit cannot be taken back">
      <div>
        A computer that stays offline keeps working after a refund, a revocation or a move. Anyone who steals this
        cluster's key can forge permits for every build whose root file does not withdraw that key.
      </div>
      {installed && !isCovered && (
        <>
          <div>This product needs an endless certificate first. An owner makes it with the root key:</div>
          <Command
            text={`usher key certify --root-key vendor-root.key.json --data DATA --endless ${products} --out endless`}
          />
          <Command text="usher key install-endless endless" />
        </>
      )}
    </Callout>
  );
}

export function ActivationSettings({ form }: { form: Form }) {
  const { kind, is_forever, never_frees } = form.values;
  return (
    <Stack gap="sm">
      <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
        <NumberInput
          label="App checks every"
          description="In the background, while it has a network"
          placeholder="24 h"
          suffix=" h"
          min={0}
          {...form.getInputProps('check_hours')}
        />
        {kind === 'trial' ? (
          <SeatsInput
            label="Computers to remember"
            description="Beyond this, the oldest ended trial is forgotten"
            fallback={undefined}
            {...form.getInputProps('seats')}
          />
        ) : (
          <>
            <Stack gap={6}>
              <NumberInput
                label="Free a silent computer after"
                description="Longer than it works offline"
                placeholder="60 days later, at least 90"
                {...DAYS}
                {...form.getInputProps('free_days')}
                {...((is_forever || never_frees) && { value: '', placeholder: 'never', disabled: true })}
              />
              {!is_forever && (
                <Checkbox size="xs" label="Never" {...form.getInputProps('never_frees', { type: 'checkbox' })} />
              )}
            </Stack>
            <NumberInput
              label="Moves"
              description="Computers that a customer may deactivate"
              placeholder="5, or the computers if more"
              min={0}
              allowDecimal={false}
              {...form.getInputProps('moves')}
            />
            <NumberInput
              label="Moves refill in"
              description="Your staff need no moves"
              placeholder="90 days"
              {...DAYS}
              {...form.getInputProps('moves_days')}
            />
          </>
        )}
      </SimpleGrid>
      <Checkbox
        label="Allow containers and chosen fingerprints"
        description="The hardware is then not measured, so all copies of a container count as one computer."
        {...form.getInputProps('allow_chosen_fingerprints', { type: 'checkbox' })}
      />
    </Stack>
  );
}
