// How long history is kept. Deletion is permanent, so the form shows what a change deletes before it is saved.
import { Alert, Button, Group, NumberInput, Stack, Switch, Text } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { api, body } from '../../api/client';
import { queries, type Retention as Stored } from '../../api/queries';
import { useSave } from '../../api/useSave';
import { usePermissions } from '../../auth/login';
import { usePageDraft } from '../../drafts';
import { retentionEffect } from '../../format/retention';
import { dateTimeText } from '../../format/time';
import { useConflict } from '../../forms/useConflict';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';
import { QueryResult } from '../../ui/QueryResult';

const DAYS_MAX = 36_500;

export function Retention() {
  const retention = useQuery({ ...queries.retention, refetchOnWindowFocus: false });
  return (
    <Panel title="History retention">
      <QueryResult query={retention}>{(retention) => <RetentionForm retention={retention} />}</QueryResult>
    </Panel>
  );
}

interface Values {
  session_days: number | null;
  usage_days: number | null;
}

const KINDS = [
  {
    field: 'session_days',
    kept: 'sessions_from',
    label: 'Sessions, refusals and sign-ins',
    about:
      'Who used a seat and when, who was refused, and who signed in from where. Contains names of users and computers. Usage charts need this data. A session is deleted this long after its end.',
    least: 7,
    usual: 365,
  },
  {
    field: 'usage_days',
    kept: 'usage_from',
    label: 'Hourly usage',
    about: 'The peak usage of each license per hour. Contains no names.',
    least: 31,
    usual: 1095,
  },
] as const;

const toValues = ({ session_days, usage_days }: Stored): Values => ({
  session_days: session_days ?? null,
  usage_days: usage_days ?? null,
});

function RetentionForm({ retention }: { retention: Stored }) {
  const may = usePermissions().administer;
  const form = useForm<Values>({
    initialValues: toValues(retention),
    validate: {
      session_days: (days) => outOf(days, KINDS[0].least),
      usage_days: (days) => outOf(days, KINDS[1].least),
    },
  });
  const {
    base = retention,
    accept,
    conflictNote,
  } = useConflict({
    item: retention,
    read: () => body(api.GET('/api/v1/retention')),
    toValues,
    form,
    audit: { command: 'set_retention' },
  });
  usePageDraft('retention', form);
  const save = useSave({
    send: (values: Values, header) =>
      api.PUT('/api/v1/retention', {
        params: { header },
        body: { if_version: base.version, ...values },
      }),
    successMessage: () => 'History retention was saved. Nothing is deleted before tomorrow.',
    onDone: accept,
  });
  return (
    <form onSubmit={form.onSubmit((values) => save.mutate(values))} noValidate>
      <Stack gap="md">
        {!may && <Alert color="gray">You can view the settings. Only an owner can change them.</Alert>}
        {retention.drops_from && (retention.session_days != null || retention.usage_days != null) && (
          <Alert color="gray">
            Nothing is deleted until {dateTimeText(retention.drops_from)}, so that you can undo a change.
          </Alert>
        )}
        {KINDS.map(({ field, kept, label, about, least, usual }) => {
          const days = form.values[field];
          const isDays = days !== null;
          const effect = outOf(days, least)
            ? null
            : retentionEffect(days, { at: retention.at, oldest: retention.oldest, keptFrom: retention[kept] });
          return (
            <Stack key={field} gap={6} component="fieldset" className="kept">
              <Text component="legend" size="sm" fw={600}>
                {label}
              </Text>
              <Text size="xs" c="dimmed">
                {about}
              </Text>
              <Group gap="md" align="center">
                <Switch
                  label="Delete after"
                  aria-label={`${label}: delete after`}
                  checked={isDays}
                  disabled={!may}
                  onChange={({ currentTarget: { checked } }) => form.setFieldValue(field, checked ? usual : null)}
                />
                {isDays && (
                  <NumberInput
                    w={150}
                    aria-label={`${label}: days`}
                    suffix=" days"
                    min={least}
                    max={DAYS_MAX}
                    allowDecimal={false}
                    clampBehavior="none"
                    thousandSeparator=","
                    readOnly={!may}
                    value={days}
                    error={form.errors[field]}
                    onChange={(value) => form.setFieldValue(field, typeof value === 'number' ? value : 0)}
                  />
                )}
              </Group>
              {effect && (
                <Text
                  size="sm"
                  c={effect.drops ? undefined : 'dimmed'}
                  fw={effect.drops ? 600 : undefined}
                  role="status"
                >
                  {effect.words}
                </Text>
              )}
            </Stack>
          );
        })}
        <Text size="xs" c="dimmed">
          Deletion is permanent. Changes of products, customers, licenses, people and the cluster are always kept.
        </Text>
        {conflictNote(save) ?? (save.error && <ErrorMessage error={save.error} />)}
        {may && (
          <Group justify="flex-end">
            <Button
              type="submit"
              aria-label="Save history retention"
              loading={save.isPending}
              disabled={!form.isDirty()}
            >
              Save
            </Button>
          </Group>
        )}
      </Stack>
    </form>
  );
}

/** The error for an invalid number of days, or null. */
const outOf = (days: number | null, least: number) =>
  days === null || (Number.isInteger(days) && days >= least && days <= DAYS_MAX)
    ? null
    : `Enter ${least} to ${DAYS_MAX.toLocaleString('en')} days.`;
