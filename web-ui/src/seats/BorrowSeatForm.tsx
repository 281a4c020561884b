// Borrows a seat with a computer's request, and downloads its token file.
import { SimpleGrid, Text, Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { sharing } from '../api/sharing';
import { useDraft } from '../drafts';
import { quantity } from '../format/refusal';
import { dateInputValue, dateTimeText, endOfDay } from '../format/time';
import { readerZone } from '../format/timeZone';
import { countsProblem, parseCounts } from '../format/units';
import { LastDayInput } from '../forms/LastDayInput';
import { download } from '../ui/download';
import { SaveDialog } from '../ui/SaveDialog';

type Values = { [name in 'request' | 'until' | 'email' | 'use' | 'system_user' | 'project']: string };

const toFacts = ({ request, use, system_user, project }: Values) => ({
  request: request || undefined,
  use: use ? parseCounts(use) : undefined,
  system_user: system_user || undefined,
  project: project || undefined,
});

/** The longest loan that the license and its rules allow for what was entered so far, and when it would end. */
function useLongestLoan({ id, rules, borrow_days, expires_at }: License, values: Values) {
  const [now] = useState(Date.now);
  const [facts] = useDebouncedValue(JSON.stringify({ ...toFacts(values), user: values.email || undefined }), 300);
  const test = useQuery({
    ...sharing.test(id, JSON.parse(facts)),
    enabled: Boolean(rules),
    placeholderData: keepPreviousData,
  });
  const days = test.data?.borrow_days ?? borrow_days ?? 0;
  const end = new Date(now + days * 86_400_000).toISOString();
  return { days, latest: expires_at && expires_at < end ? expires_at : end };
}

export function BorrowSeatForm({ license, onClose }: { license: License; onClose: () => void }) {
  const isNamed = license.plan.holder === 'named_user';
  const [unit] = Object.keys(license.units ?? {});
  const form = useForm<Values>({
    initialValues: { request: '', until: '', email: '', use: '', system_user: '', project: '' },
    validate: { request: (text) => (text.trim() ? null : 'Paste the request.'), use: countsProblem },
  });
  const { days, latest } = useLongestLoan(license, form.values);
  const zone = readerZone();
  const lastDay = dateInputValue(latest, zone);
  const day = form.values.until || lastDay;
  useDraft(form);
  return (
    <SaveDialog
      title="Borrow a seat"
      submit="Borrow and download"
      form={form}
      fields={Object.fromEntries(Object.keys(form.values).map((name) => [name, {}]))}
      send={(values, header) =>
        api.POST('/api/v1/licenses/{id}/borrow', {
          params: { path: { id: license.id }, header },
          body: {
            ...toFacts(values),
            request: values.request,
            until: day === lastDay ? latest : endOfDay(day, zone),
            email: values.email || undefined,
          },
        })
      }
      successMessage={({ until }) => `The seat is borrowed until ${dateTimeText(until)}.`}
      onDone={({ file, host, session }) => {
        download(`${host ?? session}.loan`, new Blob([file], { type: 'application/octet-stream' }));
        onClose();
      }}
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
      {Boolean(unit || license.rules || license.pool) && (
        <SimpleGrid cols={2} spacing="sm">
          <TextInput
            label="System user"
            description="For rules and chargeback"
            placeholder="As in the request"
            {...form.getInputProps('system_user')}
          />
          <TextInput label="Project" description="For rules and chargeback" {...form.getInputProps('project')} />
        </SimpleGrid>
      )}
      <LastDayInput
        description={
          days > 0
            ? `At most ${quantity(days, 'day')}, until ${dateTimeText(latest)}.`
            : 'The rules allow this request no loan.'
        }
        zone={zone}
        {...form.getInputProps('until')}
        value={day}
      />
      <Text size="sm" c="dimmed">
        Copy the downloaded file to the computer and import it there. Nobody else can use the seat until the loan ends
        or the computer returns it. To download the file again, enter the same request.
      </Text>
    </SaveDialog>
  );
}
