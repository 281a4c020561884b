// Adds or changes one rule.
import { Button, MultiSelect, NumberInput, Select, SimpleGrid, Text } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import type { License } from '../api/queries';
import { type Rule, type Rules, sharing } from '../api/sharing';
import { useDraft } from '../drafts';
import { EFFECTS, effectText, PER } from '../format/rules';
import { useFieldErrors } from '../forms/useFieldErrors';
import { Callout } from '../ui/Callout';
import { FormDialog } from '../ui/FormDialog';
import { useDialog } from '../ui/useDialog';
import { MatchInputs, matchFields, toLists, toMatch } from './MatchInputs';
import { RulesPreview } from './RulesPreview';
import { useRulesDialog } from './useSaveRules';

/** The numeric field of each effect that has one, with its label. */
const NUMBERS: { [effect in Rule['effect']]?: { member: 'count' | 'priority' | 'days'; label: string } } = {
  reserve: { member: 'count', label: 'How many' },
  maximum: { member: 'count', label: 'How many' },
  maximum_each: { member: 'count', label: 'How many' },
  priority: { member: 'priority', label: 'Priority, -100 to 100' },
  borrow: { member: 'days', label: 'Days' },
};

const toValues = (rule: Rule) => ({
  effect: rule.effect,
  unit: rule.unit ?? 'seats',
  number: (rule.count ?? rule.priority ?? rule.days ?? '') as number | '',
  per: rule.per ?? 'system_user',
  ...toLists(rule.match),
});

function toRule(values: ReturnType<typeof toValues>): Rule {
  const { effect, unit, number, per } = values;
  const member = NUMBERS[effect]?.member;
  return {
    effect,
    unit,
    ...(member && { [member]: Number(number) }),
    ...(effect === 'maximum_each' && { per }),
    match: toMatch(values),
  };
}

/** `place` is the rule's index. Without it, a rule is added. */
export function RuleForm(props: { license: License; rules: Rules; place?: number; onClose: () => void }) {
  const { license, onClose } = props;
  const { base, save, dialog } = useRulesDialog(
    license.id,
    props.rules,
    onClose,
    ({ rules }) => rules[props.place ?? -1],
  );
  const place = props.place ?? base.rules.length;
  const { open } = useDialog<'group:new'>();
  const old = base.rules[place];
  const units = Object.keys(license.units ?? {});
  const features = Object.keys(useQuery(sharing.units(license.id)).data?.counted_features ?? {});
  const form = useForm({
    initialValues: toValues(old ?? { effect: 'reserve', unit: units[0] }),
    validate: { number: (number, { effect }) => (NUMBERS[effect] && number === '' ? 'Enter a number.' : null) },
  });
  useDraft(form);
  const [field, number] = [`rules[${place}]`, { input: 'number' }];
  const error = useFieldErrors(form, save.error, {
    [`${field}.unit`]: { input: 'unit' },
    [`${field}.count`]: number,
    [`${field}.priority`]: number,
    [`${field}.days`]: number,
    ...matchFields(`${field}.match`),
  });
  const rule = toRule(form.values);
  const { effect } = rule;
  const label = NUMBERS[effect]?.label;
  const change = { rules: base.rules.toSpliced(place, 1, rule) };
  const restricts = effect === 'deny' || effect.startsWith('maximum');
  return (
    <FormDialog
      {...dialog}
      title={old ? `Rule ${place + 1}: ${effectText(old)}` : 'New rule'}
      submit={old ? 'Save' : 'Add the rule'}
      error={error}
      extra={
        base.groups.length === 0 && (
          <Button variant="subtle" mr="auto" onClick={() => open('group:new')}>
            Add a group first
          </Button>
        )
      }
      onSubmit={form.onSubmit(() => save.mutate(change))}
    >
      <Select
        label="Effect"
        description={EFFECTS[effect].about}
        allowDeselect={false}
        data={Object.entries(EFFECTS).map(([value, { name }]) => ({ value, label: name }))}
        {...form.getInputProps('effect')}
      />
      <SimpleGrid cols={{ base: 1, xs: 3 }} spacing="sm">
        {label && <NumberInput label={label} allowDecimal={false} data-autofocus {...form.getInputProps('number')} />}
        <Select
          label="Unit"
          allowDeselect={false}
          searchable={units.length + features.length > 16}
          limit={100}
          data={['seats', ...units, ...features]}
          {...form.getInputProps('unit')}
        />
        {effect === 'maximum_each' && (
          <Select
            label="For each"
            allowDeselect={false}
            data={Object.entries(PER).map(([value, label]) => ({ value, label }))}
            {...form.getInputProps('per')}
          />
        )}
      </SimpleGrid>
      <Text size="sm">
        It matches a request with any of these values, or everyone if you enter none. Press Enter between values. One{' '}
        <code>*</code> in a name stands for any characters.
      </Text>
      {base.groups.length + form.values.groups.length > 0 && (
        <MultiSelect label="Groups" data={base.groups.map(({ name }) => name)} {...form.getInputProps('groups')} />
      )}
      <MatchInputs form={form} />
      {restricts && rule.match && (
        <Callout tone="warn" title="It also applies to requests that do not state these facts">
          Otherwise, leaving a fact out would avoid the rule. Applications with an SDK up to 0.2.0 state no system user
          and no project, and only signed-in users have an address and groups. Try such a request below the rules.
        </Callout>
      )}
      {(!label || form.values.number !== '') && (
        <RulesPreview license={license.id} base={base} change={change} isNamed />
      )}
    </FormDialog>
  );
}
