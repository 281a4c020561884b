// The forms for the groups and settings that belong to a license's rules.
import { Checkbox, NumberInput, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import type { Rules } from '../api/sharing';
import { useDraft } from '../drafts';
import { inUnits, MINUTE } from '../format/time';
import { useFieldErrors } from '../forms/useFieldErrors';
import { FormDialog } from '../ui/FormDialog';
import { MatchInputs, matchFields, toLists, toMatch } from './MatchInputs';
import { RulesPreview } from './RulesPreview';
import { useRulesDialog } from './useSaveRules';

interface Props {
  license: string;
  rules: Rules;
  onClose: () => void;
}

/** `place` is the group's index. Without it, a group is added. */
export function GroupForm({ license, rules, place: edited, onClose }: Props & { place?: number }) {
  const { base, save, dialog } = useRulesDialog(license, rules, onClose, ({ groups }) => groups[edited ?? -1]);
  const place = edited ?? base.groups.length;
  const old = base.groups[place];
  const form = useForm({
    initialValues: { name: old?.name ?? '', ...toLists(old?.members) },
    validate: { name: (name) => (name.trim() ? null : 'Enter a name.') },
  });
  useDraft(form);
  const field = `groups[${place}]`;
  const group = { name: form.values.name, members: toMatch(form.values) };
  const change = { groups: base.groups.toSpliced(place, 1, group) };
  return (
    <FormDialog
      {...dialog}
      title={old ? `Group ${old.name}` : 'New group'}
      submit={old ? 'Save' : 'Add the group'}
      error={useFieldErrors(form, save.error, {
        [`${field}.name`]: { input: 'name' },
        ...matchFields(`${field}.members`),
      })}
      onSubmit={form.onSubmit(() => save.mutate(change))}
    >
      {!old && <TextInput label="Name" placeholder="cfd" data-autofocus {...form.getInputProps('name')} />}
      <Text size="sm">
        A request with any of these values belongs to the group. If you enter none, the group is the one of this name in
        the tokens of your identity provider.
      </Text>
      <MatchInputs form={form} />
      {old && <RulesPreview license={license} base={base} change={change} />}
    </FormDialog>
  );
}

const settingsOf = (rules: Rules) => [
  rules.patience_seconds,
  rules.combine,
  rules.show_names,
  rules.idle_seconds,
  rules.never_pause,
  rules.self_borrow,
];

export function SettingsForm({ license, rules, onClose }: Props) {
  const { base, save, dialog } = useRulesDialog(license, rules, onClose, settingsOf);
  const form = useForm({
    initialValues: {
      minutes: (base.patience_seconds / MINUTE) as number | '',
      combine: base.combine ?? false,
      show_names: base.show_names ?? false,
      idle_minutes: inUnits(base.idle_seconds, MINUTE),
      never_pause: base.never_pause ?? false,
      self_borrow: (base.self_borrow ?? '') as number | '',
    },
    validate: { minutes: (minutes) => (minutes === '' ? 'Enter the minutes.' : null) },
  });
  return (
    <FormDialog
      {...dialog}
      title="Settings of the rules"
      submit="Save"
      error={useFieldErrors(form, save.error, {
        patience_seconds: { input: 'minutes' },
        idle_seconds: { input: 'idle_minutes' },
      })}
      onSubmit={form.onSubmit(({ minutes, idle_minutes, self_borrow, ...switches }) =>
        save.mutate({
          patience_seconds: Math.round(Number(minutes) * MINUTE),
          idle_seconds: Math.round(Number(idle_minutes) * MINUTE),
          self_borrow: Number(self_borrow),
          ...switches,
        }),
      )}
    >
      <NumberInput
        label="Smaller requests may pass for"
        description="After that, what becomes free is saved for the first one that waits. With 0, nobody passes."
        suffix=" min"
        data-autofocus
        {...form.getInputProps('minutes')}
      />
      <NumberInput
        label="Seats that users may borrow themselves"
        description="They borrow in the application, without an admin. The plan must allow borrowing."
        placeholder="None"
        min={0}
        allowDecimal={false}
        {...form.getInputProps('self_borrow')}
      />
      <NumberInput
        label="Idle apps keep their seat for at least"
        description="This can only lengthen the plan's idle time."
        placeholder="As the plan says"
        suffix=" min"
        min={0}
        disabled={form.values.never_pause}
        {...form.getInputProps('idle_minutes')}
      />
      <Checkbox
        label="Idle apps never give their seat back"
        {...form.getInputProps('never_pause', { type: 'checkbox' })}
      />
      <Checkbox
        label="Combine rules"
        description="Every matching maximum applies, and every matching reservation can be used. Otherwise only the first of each."
        {...form.getInputProps('combine', { type: 'checkbox' })}
      />
      <Checkbox
        label="Show names to everyone who has the key"
        description="The command usher license status then lists who uses the license."
        {...form.getInputProps('show_names', { type: 'checkbox' })}
      />
    </FormDialog>
  );
}
