// Undoes an edit of a license or plan by restoring the previous values.

import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, body } from '../api/client';
import type { Record } from '../api/queries';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { StripeSetsEnd } from '../billing/StripeSetsEnd';
import { followsStripe } from '../format/billing';
import { canUndo, fieldName, fieldText, licenseField } from '../format/changes';
import { Callout } from '../ui/Callout';
import { FormDialog } from '../ui/FormDialog';
import { useDialog } from '../ui/useDialog';
import { WithPlanName } from '../ui/WithPlanName';

export function UndoButton({ record }: { record: Record }) {
  const { dialog, open, close } = useDialog<`undo:${number}`>();
  if (!usePermissions().sell || !canUndo(record)) return null;
  return (
    <>
      <Button variant="subtle" size="compact-xs" onClick={() => open(`undo:${record.index}`)}>
        Undo …
      </Button>
      {dialog === `undo:${record.index}` && <UndoDialog record={record} onClose={close} />}
    </>
  );
}

/** The current values of the edited object. */
async function readCurrent({ command, subject }: Record) {
  const params = { path: { id: subject ?? '' } };
  if (command === 'update_plan') {
    const plan = await body(api.GET('/api/v1/plans/{id}', { params }));
    const field = (name: string) => (plan as { [field: string]: unknown })[name];
    return { version: plan.version, field, isSubscribed: false, hasFreePlan: false };
  }
  const license = await body(api.GET('/api/v1/licenses/{id}', { params }));
  return {
    version: license.version,
    field: (name: string) => licenseField(license, name),
    isSubscribed: followsStripe(license),
    hasFreePlan: Boolean(license.falls_back_to ?? license.fell_back),
  };
}

function UndoDialog({ record, onClose }: { record: Record; onClose: () => void }) {
  const { command, subject, changes = [], about_name } = record;
  const current = useQuery({ queryKey: ['undo', record.index], queryFn: () => readCurrent(record), gcTime: 0 });
  const save = useSave<number, unknown>({
    send: (if_version, header) => {
      const params = { path: { id: subject ?? '' }, header };
      const before = Object.fromEntries(changes.map(({ field, before }) => [field, before]));
      if (command === 'update_plan')
        return api.PATCH('/api/v1/plans/{id}', { params, body: { ...before, if_version } });
      if (command === 'update_license')
        return api.PATCH('/api/v1/licenses/{id}', { params, body: { ...before, if_version } });
      const expires_at = (before.expires_at as string | null) ?? null;
      return api.POST('/api/v1/licenses/{id}/extend', { params, body: { expires_at } });
    },
    successMessage: () => 'The change was undone.',
    onDone: onClose,
  });
  const now = current.data;
  // A license on its free plan has no end either. Restoring that would give it the paid plan forever.
  const givesForever = now?.hasFreePlan && changes.some(({ field, before }) => field === 'expires_at' && !before);
  return (
    <FormDialog
      title={`Undo the change of ${about_name ?? subject}`}
      submit="Undo"
      busy={save.isPending}
      waits={!now || givesForever}
      error={save.error ?? current.error}
      onSubmit={() => now && !givesForever && save.mutate(now.version)}
      onClose={onClose}
    >
      {command === 'extend_license' && now?.isSubscribed && <StripeSetsEnd />}
      {givesForever && (
        <Callout tone="warn">
          This would give the license its paid plan without an end. To change its end, use Extend on its page.
        </Callout>
      )}
      <table className="diff">
        <thead>
          <tr>
            <th scope="col">Setting</th>
            <th scope="col">Now</th>
            <th scope="col">New</th>
          </tr>
        </thead>
        <tbody>
          {changes.map(({ field, before }) => (
            <tr key={field}>
              <th scope="row">{fieldName(field)}</th>
              <td>
                <del>
                  <WithPlanName text={now ? fieldText(command, field, now.field(field)) : '…'} />
                </del>
              </td>
              <td>
                <ins>
                  <WithPlanName text={fieldText(command, field, before)} />
                </ins>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </FormDialog>
  );
}
