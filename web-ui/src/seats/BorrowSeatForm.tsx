// Borrows a seat with a computer's request, and downloads its token file.
import { SimpleGrid, Text, Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useState } from 'react';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { quantity } from '../format/refusal';
import { dateInputValue, dateTimeText, endOfDay, today } from '../format/time';
import { UTC } from '../format/timeZone';
import { countsProblem, parseCounts } from '../format/units';
import { useFieldErrors } from '../forms/useFieldErrors';
import { download } from '../ui/download';
import { FormDialog } from '../ui/FormDialog';

/** The latest end of a loan that begins now. */
function latestEnd({ borrow_days, expires_at }: License): string {
  const end = new Date(Date.now() + (borrow_days ?? 0) * 86_400_000).toISOString();
  return expires_at && expires_at < end ? expires_at : end;
}

export function BorrowSeatForm({ license, onClose }: { license: License; onClose: () => void }) {
  const [latest] = useState(() => latestEnd(license));
  const lastDay = dateInputValue(latest, UTC);
  const isNamed = license.plan.holder === 'named_user';
  const [unit] = Object.keys(license.units ?? {});
  const form = useForm({
    initialValues: { request: '', until: lastDay, email: '', use: '', system_user: '', project: '' },
    validate: { until: (date) => (date ? null : 'Choose a date.'), use: countsProblem },
  });
  useDraft(form);
  const save = useSave({
    send: ({ request, until, email, use, system_user, project }: typeof form.values, header) =>
      api.POST('/api/v1/licenses/{id}/borrow', {
        params: { path: { id: license.id }, header },
        body: {
          request,
          until: until === lastDay ? latest : endOfDay(until, UTC),
          email: email || undefined,
          use: use ? parseCounts(use) : undefined,
          system_user: system_user || undefined,
          project: project || undefined,
        },
      }),
    successMessage: ({ until }) => `The seat is borrowed until ${dateTimeText(until)}.`,
    onDone: ({ file, host, session }) => {
      download(`${host ?? session}.loan`, new Blob([file], { type: 'application/octet-stream' }));
      onClose();
    },
  });
  const error = useFieldErrors(form, save.error, {
    request: {},
    until: {},
    email: {},
    use: {},
    system_user: {},
    project: {},
  });
  return (
    <FormDialog
      title="Borrow a seat"
      submit="Borrow and download"
      busy={save.isPending}
      error={error}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={onClose}
    >
      <Textarea
        label="Request of the computer"
        description={
          <>
            Get it from the application, or with <span className="mono">python -m usher_client borrow request</span>
          </>
        }
        placeholder="borrow_…"
        rows={4}
        spellCheck={false}
        data-autofocus
        {...form.getInputProps('request')}
      />
      {isNamed && <TextInput label="E-mail of the seat's user" {...form.getInputProps('email')} />}
      {unit && (
        <TextInput
          label="Use"
          description="What the loan holds. Empty: the plan's default use."
          placeholder={`${unit}=1`}
          {...form.getInputProps('use')}
        />
      )}
      {Boolean(unit || license.rules) && (
        <SimpleGrid cols={2} spacing="sm">
          <TextInput
            label="System user"
            description="For rules and chargeback"
            {...form.getInputProps('system_user')}
          />
          <TextInput label="Project" description="For rules and chargeback" {...form.getInputProps('project')} />
        </SimpleGrid>
      )}
      <TextInput
        label="Last day"
        description={`At most ${quantity(license.borrow_days ?? 0, 'day')}, until ${dateTimeText(latest)}.`}
        type="date"
        min={today(UTC)}
        max={lastDay}
        {...form.getInputProps('until')}
      />
      <Text size="sm" c="dimmed">
        Copy the downloaded file to the computer and import it there. Nobody else can use the seat until the loan ends
        or the computer returns it. To download the file again, enter the same request.
      </Text>
    </FormDialog>
  );
}
