// What staff can do with the selected licenses of a list.
import { Button, Radio, Stack, Text } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useState } from 'react';
import type { License } from '../api/queries';
import { useIsSite } from '../api/sites';
import { useDraft } from '../drafts';
import { standingText } from '../format/license';
import { quantity } from '../format/refusal';
import { endOfDay, today } from '../format/time';
import { ANY_REASON } from '../preview/changes';
import { useBulkPreviews } from '../preview/useBulkPreviews';
import { endSessionsOf } from '../seats/endSessions';
import { BulkBar } from '../ui/BulkBar';
import { ExportButton } from '../ui/ExportButton';
import { licenseExport } from '../ui/licenseColumns';
import { useDialog } from '../ui/useDialog';
import type { Selection } from '../ui/useSelection';
import { BulkLicenseDialog, type BulkProps } from './BulkLicenseDialog';
import { LastDayInput } from './LastDayInput';
import { useReason } from './useReason';

const DIALOGS = { extend: Extend, suspend: Suspend, reinstate: Reinstate, sessions: EndSessions };

export function BulkActions({ selection }: { selection: Selection<License> }) {
  const { dialog, open, close } = useDialog<keyof typeof DIALOGS>();
  const { rows } = selection;
  const action = (name: keyof typeof DIALOGS, text: string) => (
    <Button variant="default" onClick={() => open(name)}>
      {text}
    </Button>
  );
  return (
    <>
      <BulkBar selection={selection}>
        {action('extend', 'Extend')}
        {action('suspend', 'Suspend')}
        {rows.some(({ status }) => status === 'suspended') && action('reinstate', 'Reinstate')}
        {rows.some(({ seats }) => seats.sessions > 0) && action('sessions', 'End sessions')}
        <ExportButton name="licenses" read={async () => ({ items: rows })} columns={licenseExport} />
      </BulkBar>
      {dialog && Object.hasOwn(DIALOGS, dialog) && <Opened name={dialog} selection={selection} onClose={close} />}
    </>
  );
}

/** A changed license leaves the selection, so that it is not changed twice. It stays in the dialog, with its result. */
function Opened(props: { name: keyof typeof DIALOGS; selection: Selection<License>; onClose: () => void }) {
  const { selection, onClose } = props;
  const [licenses] = useState(selection.rows);
  const Dialog = DIALOGS[props.name];
  return <Dialog licenses={licenses} onChanged={(changed) => selection.toggle(changed, false)} onClose={onClose} />;
}

function Extend({ licenses, ...props }: BulkProps) {
  const isSite = useIsSite();
  const form = useForm({
    initialValues: { choice: isSite ? 'date' : '1y', date: '' },
    validate: {
      date: (date, { choice }) => (choice !== 'date' || date >= today() ? null : 'Choose today or a later date.'),
    },
  });
  useDraft(form);
  const { choice, date } = form.values;
  const change = choice === 'date' ? { expires_at: endOfDay(date), only_later: true } : { by: choice };
  const { rows, waits, count } = useBulkPreviews(licenses, 'extend', form.isValid() ? change : undefined);
  return (
    <BulkLicenseDialog
      {...props}
      title={`Extend ${quantity(licenses.length, 'license')}`}
      submit={count > 0 ? `Extend ${quantity(count, 'license')}` : 'Extend'}
      rows={rows}
      waits={waits}
      form={form}
      resultText={standingText}
    >
      <Radio.Group label="New end" {...form.getInputProps('choice')}>
        <Stack gap={6} mt={6}>
          {!isSite && <Radio value="1y" label="One year later" data-autofocus />}
          {!isSite && <Radio value="1mo" label="One month later" />}
          <Radio value="date" label="On the same date" />
        </Stack>
      </Radio.Group>
      {choice === 'date' && <LastDayInput description="No license is shortened." {...form.getInputProps('date')} />}
    </BulkLicenseDialog>
  );
}

function Suspend({ licenses, ...props }: BulkProps) {
  const { form, reason, input } = useReason('The invoice is overdue');
  const previews = useBulkPreviews(licenses, 'suspend', { reason }, ANY_REASON);
  return (
    <BulkLicenseDialog
      {...props}
      title={`Suspend ${quantity(licenses.length, 'license')}`}
      submit="Suspend"
      danger
      {...previews}
      form={form}
      resultText={standingText}
    >
      {input}
    </BulkLicenseDialog>
  );
}

function Reinstate({ licenses, ...props }: BulkProps) {
  const [form, previews] = [useForm(), useBulkPreviews(licenses, 'reinstate', { all: false })];
  const title = `Reinstate ${quantity(licenses.length, 'license')}`;
  return (
    <BulkLicenseDialog {...props} {...previews} title={title} submit="Reinstate" form={form} resultText={standingText}>
      <Text size="sm">This lifts the suspensions by staff. Others stay.</Text>
    </BulkLicenseDialog>
  );
}

function EndSessions({ licenses, ...props }: BulkProps) {
  const { form, reason, input } = useReason('Maintenance');
  return (
    <BulkLicenseDialog
      {...props}
      title={`End all sessions of ${quantity(licenses.length, 'license')}`}
      submit="End sessions"
      danger
      rows={licenses.map((license) => ({ license, send: () => endSessionsOf(license.id, reason) }))}
      form={form}
      resultText={(count: number) => `${quantity(count, 'session')} ended.`}
    >
      <Text size="sm">The applications show the reason, and may request new seats. Borrowed seats stay.</Text>
      {input}
    </BulkLicenseDialog>
  );
}
