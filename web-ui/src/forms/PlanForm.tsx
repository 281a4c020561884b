// Creates or edits a plan. Changes are reviewed, with their effects, before they are saved.
import { Button, NumberInput, Radio, Select, SimpleGrid, Stack, Textarea, TextInput } from '@mantine/core';
import { type UseFormReturnType, useForm } from '@mantine/form';
import { IconChevronDown, IconChevronRight } from '@tabler/icons-react';
import { useState } from 'react';
import { api, body, type Schemas } from '../api/client';
import type { Plan, Product } from '../api/queries';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { codeFor } from '../format/code';
import { entitlementsProblem, joinBorrowing, splitBorrowing } from '../format/entitlements';
import { HOLDERS, OFFLINE_MODES } from '../format/plan';
import { FormDialog } from '../ui/FormDialog';
import { PlanDifference } from './PlanDifference';
import { SuggestedInput } from './SuggestedInput';
import { useConflict } from './useConflict';
import { useFieldErrors } from './useFieldErrors';

type Change = Schemas['PlanChange'];

interface Values {
  name: string;
  /** Null follows the name. */
  code: string | null;
  seats: number;
  holder: Plan['holder'];
  overage_max: number;
  ttl_seconds: number;
  heartbeat_seconds: number;
  offline: Plan['offline'];
  grace_hours: number;
  ghosts_max: number | '';
  sessions_per_holder_max: number;
  entitlements: string;
  borrow_days: number | '';
}

/** Enough for every process of a large machine. */
const SESSIONS_PER_HOLDER = 10_000;

const toValues = (plan?: Plan): Values => ({
  name: plan?.name ?? '',
  code: plan?.code ?? null,
  seats: plan?.seats ?? 10,
  holder: plan?.holder ?? 'fingerprint',
  overage_max: plan?.overage_max ?? 0,
  ttl_seconds: plan?.ttl_seconds ?? 360,
  heartbeat_seconds: plan?.heartbeat_seconds ?? 300,
  offline: plan?.offline ?? 'lenient',
  grace_hours: (plan?.grace_seconds ?? 86_400) / 3600,
  ghosts_max: plan?.ghosts_max ?? '',
  sessions_per_holder_max: plan?.sessions_per_holder_max ?? SESSIONS_PER_HOLDER,
  ...splitBorrowing(plan?.entitlements ?? {}),
});

/** The plan's terms as the API expects them. */
const toTerms = ({ name, code, grace_hours, ghosts_max, entitlements, borrow_days, ...rest }: Values) => ({
  name: name.trim(),
  ...rest,
  grace_seconds: Math.round(grace_hours * 3600),
  ghosts_max: ghosts_max === '' ? null : ghosts_max,
  entitlements: joinBorrowing(entitlements, borrow_days),
});

/** The terms that differ from the plan's. */
function changeOf(plan: Plan, values: Values): Change {
  const before: { [field: string]: unknown } = { ...plan, ghosts_max: plan.ghosts_max ?? null };
  const differs = ([field, value]: [string, unknown]) => JSON.stringify(value) !== JSON.stringify(before[field]);
  return Object.fromEntries(Object.entries(toTerms(values)).filter(differs));
}

/** Inputs that are always visible. */
const BASIC = ['name', 'code', 'seats', 'holder', 'entitlements'];

export function PlanForm(props: { product: Product; plan?: Plan; onClose: () => void }) {
  const { plan } = props;
  const [isReviewing, setReviewing] = useState(false);
  const [isAdvanced, setAdvanced] = useState(plan !== undefined);
  const form = useForm<Values>({
    initialValues: toValues(plan),
    validate: {
      name: (value) => (value.trim() ? null : 'Enter a name.'),
      code: (value, { name }) => ((value ?? codeFor(name)).trim() ? null : 'Enter a code, such as pro.'),
      heartbeat_seconds: (value, all) =>
        value < all.ttl_seconds ? null : 'Must be shorter than the time after which the seat is freed.',
      entitlements: entitlementsProblem,
    },
  });
  const { base, conflictNote } = useConflict({
    item: plan,
    read: ({ id }) => body(api.GET('/api/v1/plans/{id}', { params: { path: { id } } })),
    toValues,
    form,
  });
  useDraft(form);
  const save = useSave({
    send: (change: Change | null, header) => {
      const { name, code } = form.values;
      return base
        ? api.PATCH('/api/v1/plans/{id}', {
            params: { path: { id: base.id }, header },
            body: { ...change, if_version: base.version },
          })
        : api.POST('/api/v1/plans', {
            params: { header },
            body: { product: props.product.id, code: (code ?? codeFor(name)).trim(), ...toTerms(form.values) },
          });
    },
    successMessage: ({ name }) => (plan ? `${name} was saved.` : `${name} was created.`),
    onDone: props.onClose,
  });
  const error = useFieldErrors(form, save.error, {
    name: {},
    code: { message: 'Use 1 to 63 of the characters a-z, 0-9 and hyphen.' },
    seats: {},
    overage_max: {},
    ttl_seconds: {},
    heartbeat_seconds: {},
    grace_seconds: { input: 'grace_hours' },
    ghosts_max: {},
    sessions_per_holder_max: {},
    entitlements: {},
  });
  const note = conflictNote(save);

  if (base && isReviewing) {
    const review = changeOf(base, form.values);
    const isEmpty = Object.keys(review).length === 0;
    return (
      <FormDialog
        title={`Review changes of ${base.name}`}
        submit={isEmpty ? 'Close' : 'Save these changes'}
        busy={save.isPending}
        waits={note !== null}
        error={save.error}
        note={note}
        onSubmit={() => (isEmpty ? props.onClose() : save.mutate(review))}
        onClose={props.onClose}
        extra={
          <Button variant="subtle" onClick={() => setReviewing(false)}>
            Back
          </Button>
        }
      >
        <PlanDifference plan={base} change={review} />
      </FormDialog>
    );
  }
  return (
    <FormDialog
      title={plan ? `Edit ${plan.name}` : `New plan for ${props.product.name}`}
      submit={plan ? 'Review changes' : 'Create plan'}
      busy={save.isPending}
      error={error}
      note={note}
      onSubmit={form.onSubmit(
        () => (base ? setReviewing(true) : save.mutate(null)),
        (errors) => {
          if (Object.keys(errors).some((name) => !BASIC.includes(name))) setAdvanced(true);
        },
      )}
      onClose={props.onClose}
    >
      <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
        <TextInput
          label="Name"
          description={plan && 'Shown to customers'}
          placeholder="Pro"
          data-autofocus
          {...form.getInputProps('name')}
        />
        {!plan && (
          <SuggestedInput
            label="Code"
            placeholder="pro"
            suggestion={codeFor(form.values.name)}
            {...form.getInputProps('code')}
          />
        )}
        <NumberInput
          label="Seats"
          description="For licenses without their own number"
          min={0}
          {...form.getInputProps('seats')}
        />
      </SimpleGrid>
      <Select
        label="One seat for"
        description="Who or what takes a seat"
        allowDeselect={false}
        data={HOLDERS}
        {...form.getInputProps('holder')}
      />
      <Textarea
        label="Entitlements"
        description="Features and limits that your application reads. One per line: a name, or name = value."
        placeholder={'gpu\nprojects = 20'}
        autosize
        minRows={2}
        {...form.getInputProps('entitlements')}
      />
      {!plan && (
        <div>
          <Button
            variant="subtle"
            color="gray"
            aria-expanded={isAdvanced}
            leftSection={isAdvanced ? <IconChevronDown size={14} /> : <IconChevronRight size={14} />}
            onClick={() => setAdvanced(!isAdvanced)}
          >
            Advanced
          </Button>
        </div>
      )}
      {isAdvanced && <Advanced form={form} plan={base} />}
    </FormDialog>
  );
}

function Advanced({ form, plan }: { form: UseFormReturnType<Values>; plan?: Plan }) {
  const isLow = plan !== undefined && plan.sessions_per_holder_max < SESSIONS_PER_HOLDER;
  return (
    <Stack gap="sm">
      <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
        <NumberInput
          label="Overage"
          description="Seats allowed over the limit"
          min={0}
          {...form.getInputProps('overage_max')}
        />
        <div>
          <NumberInput
            label="Copies one user or device may run"
            description="They share one seat. 10,000 is enough for any machine"
            min={1}
            thousandSeparator=","
            {...form.getInputProps('sessions_per_holder_max')}
          />
          {isLow && (
            <Button
              variant="subtle"
              size="compact-xs"
              mt={4}
              onClick={() => form.setFieldValue('sessions_per_holder_max', SESSIONS_PER_HOLDER)}
            >
              Allow {SESSIONS_PER_HOLDER.toLocaleString('en')}, as new plans do
            </Button>
          )}
        </div>
        <NumberInput
          label="App reports every"
          description="Interval of heartbeats"
          suffix=" s"
          min={1}
          {...form.getInputProps('heartbeat_seconds')}
        />
        <NumberInput
          label="Free the seat after"
          description="Without a sign of life"
          suffix=" s"
          min={2}
          {...form.getInputProps('ttl_seconds')}
        />
      </SimpleGrid>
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
          {OFFLINE_MODES.map(({ value, label }) => (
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
            placeholder="No limit"
            min={0}
            {...form.getInputProps('ghosts_max')}
          />
        </SimpleGrid>
      )}
    </Stack>
  );
}
