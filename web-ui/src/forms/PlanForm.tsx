// Creates or edits a plan. Changes are reviewed, with their effects, before they are saved.

import { Button, NumberInput, Select, SimpleGrid, Text, Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body, type Schemas } from '../api/client';
import type { Plan, Product } from '../api/queries';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { codeFor } from '../format/code';
import { entitlementsProblem } from '../format/entitlements';
import { HOLDERS } from '../format/plan';
import { PLAN_SETTINGS } from '../format/planSettings';
import { MeterSettings, MeterWarnings, meterWarnings } from '../meters/MeterSettings';
import { METER_CHECKS, meterFields } from '../meters/values';
import { FormDialog } from '../ui/FormDialog';
import { Disclosure } from './Disclosure';
import { asksForLargeEntitlements, LargeEntitlements } from './LargeEntitlements';
import { PlanDifference, usePlanPreview } from './PlanDifference';
import { ActivationSettings, ForeverWarning, OfflineFor } from './plan/ActivationSettings';
import { FreePlanSelect } from './plan/FreePlanSelect';
import { KindChoice } from './plan/KindChoice';
import { SessionSettings } from './plan/SessionSettings';
import { toUnitValues, UNIT_CHECKS } from './plan/unitValues';
import { changeOf, endingBorrowing, hasActivations, PRESETS, toTerms, toValues, type Values } from './plan/values';
import { SeatsInput } from './SeatsInput';
import { SuggestedInput } from './SuggestedInput';
import { useConflict } from './useConflict';
import { useFieldErrors } from './useFieldErrors';

type Change = Schemas['PlanChange'];

/** Inputs that are always visible. */
const BASIC = ['name', 'code', 'seats', 'holder', 'entitlements', 'trial_days', 'offline_days', 'updates_days'];

/** These inputs cannot show an error, so the dialog shows it. */
const { holder: _holder, offline: _offline, allow_chosen_fingerprints: _chosen, ...WITH_ERRORS } = PLAN_SETTINGS;
const FIELDS = { ...WITH_ERRORS, code: { message: 'Use 1 to 63 of the characters a-z, 0-9 and hyphen.' } };

export function PlanForm(props: { product: Product; plan?: Plan; onClose: () => void }) {
  const { plan } = props;
  const navigate = useNavigate();
  const [isReviewing, setReviewing] = useState(false);
  const [isAdvanced, setAdvanced] = useState(plan !== undefined);
  const form = useForm<Values>({
    initialValues: toValues(plan),
    validate: {
      name: (value) => (value.trim() ? null : 'Enter a name.'),
      code: (value, { name }) => ((value ?? codeFor(name)).trim() ? null : 'Enter a code, such as pro.'),
      heartbeat_seconds: (value, all) =>
        hasActivations(all) || value < all.ttl_seconds
          ? null
          : 'Must be shorter than the time after which the seat is freed.',
      entitlements: entitlementsProblem,
      ...UNIT_CHECKS,
      meters: METER_CHECKS,
      seats: (value) => (value === '' ? 'Enter a number.' : null),
      trial_days: (value, { kind }) => (kind === 'trial' && !value ? 'Enter the days.' : null),
      offline_days: (value, all) => (hasActivations(all) && !all.is_forever && !value ? 'Enter the days.' : null),
    },
  });
  const { base, conflictNote } = useConflict({
    item: plan,
    read: ({ id }) => body(api.GET('/api/v1/plans/{id}', { params: { path: { id } } })),
    toValues,
    form,
  });
  useDraft(form);
  const finish = ({ trial_key }: Plan) =>
    trial_key && !plan
      ? navigate({ to: '/products/$id/integrate', params: { id: props.product.id }, replace: true })
      : props.onClose();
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
    successMessage: ({ name, site_notices = [] }) =>
      plan ? [`${name} was saved.`, ...site_notices.slice(0, 2)].join(' ') : `${name} was created.`,
    onDone: (saved) => meterWarnings(saved).length === 0 && finish(saved),
  });
  const review = base && isReviewing ? changeOf(base, form.values) : undefined;
  const preview = usePlanPreview(base, review && endingBorrowing(review));
  const error = useFieldErrors(form, preview.error ?? save.error, { ...meterFields(form.values), ...FIELDS });
  const note = conflictNote(save);
  const { kind } = form.values;
  const isActivated = hasActivations(form.values);
  // An error in a hidden input, also one from the server, opens the advanced section.
  const isHidden = (name: string) => !BASIC.includes(name) || (name === 'seats' && kind === 'trial');
  if (!isAdvanced && Object.keys(form.errors).some(isHidden)) setAdvanced(true);

  const saved = save.data;
  if (saved && meterWarnings(saved).length > 0) return <MeterWarnings plan={saved} onClose={() => finish(saved)} />;
  if (base && review) {
    const isLarge = asksForLargeEntitlements(save.error);
    const isEmpty = Object.keys(review).length === 0;
    return (
      <FormDialog
        title={`Review changes of ${base.name}`}
        submit={isEmpty ? 'Close' : isLarge ? 'Save anyway' : 'Save these changes'}
        busy={save.isPending}
        waits={note !== null || !(isEmpty || preview.data)}
        error={preview.error ?? save.error}
        note={isLarge ? <LargeEntitlements /> : note}
        onSubmit={() =>
          isEmpty
            ? props.onClose()
            : save.mutate({ ...endingBorrowing(review), ...(isLarge && { confirm_large_entitlements: true }) })
        }
        onClose={props.onClose}
        extra={
          <Button
            variant="subtle"
            onClick={() => {
              if (isLarge) save.reset();
              setReviewing(false);
            }}
          >
            Back
          </Button>
        }
      >
        <PlanDifference plan={base} change={review} preview={preview} />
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
      onSubmit={form.onSubmit(() => (base ? setReviewing(true) : save.mutate(null)))}
      onClose={props.onClose}
    >
      {!plan && (
        <KindChoice
          value={kind}
          onChange={(kind) =>
            form.setValues({
              kind,
              is_forever: false,
              falls_back_to: '',
              ...PRESETS[kind],
              ...(hasActivations({ kind }) && toUnitValues()),
            })
          }
        />
      )}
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
        {kind === 'trial' ? (
          <NumberInput
            label="Trial lasts"
            description="On each computer, from its first start"
            suffix=" days"
            min={0}
            {...form.getInputProps('trial_days')}
          />
        ) : (
          <SeatsInput
            label={isActivated ? 'Computers' : 'Seats'}
            description="For licenses without their own number"
            fallback={undefined}
            {...form.getInputProps('seats')}
          />
        )}
        {isActivated && <OfflineFor form={form} />}
        {kind !== 'trial' && (
          <NumberInput
            label="Updates for"
            description="For new licenses without a subscription"
            placeholder="All updates"
            suffix=" days"
            allowDecimal={false}
            {...form.getInputProps('updates_days')}
          />
        )}
      </SimpleGrid>
      {form.values.is_forever && <ForeverWarning product={props.product.code} />}
      {kind === 'trial' && !plan && (
        <Text size="sm" c="dimmed">
          The trial gets its key at once. You see it next, with the code for your application.
        </Text>
      )}
      {!isActivated && (
        <Select
          label="One seat for"
          description="Who or what takes a seat"
          allowDeselect={false}
          data={HOLDERS}
          {...form.getInputProps('holder')}
        />
      )}
      <Textarea
        label="Entitlements"
        description="Features and limits that your application reads. One per line: a name, or name = value."
        placeholder={'gpu\nprojects = 20'}
        autosize
        minRows={2}
        {...form.getInputProps('entitlements')}
      />
      {!plan && (
        <Disclosure isOpen={isAdvanced} onChange={setAdvanced}>
          Advanced
        </Disclosure>
      )}
      {isAdvanced && <FreePlanSelect form={form} product={props.product} plan={base} />}
      {isAdvanced && (isActivated ? <ActivationSettings form={form} /> : <SessionSettings form={form} plan={base} />)}
      {isAdvanced && <MeterSettings form={form} />}
    </FormDialog>
  );
}
