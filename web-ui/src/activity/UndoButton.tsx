// Undoes the last change of a license, or sets a plan's earlier values again.
import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, body, type Schemas } from '../api/client';
import { type Plan, queries, type Record } from '../api/queries';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { earlierPlan } from '../format/changes';
import { PlanDifference, usePlanPreview } from '../forms/PlanDifference';
import { UndoDialog } from '../forms/statusDialogs';
import { FormDialog } from '../ui/FormDialog';
import { useDialog } from '../ui/useDialog';

const OF_LICENSES = ['update_license', 'extend_license', 'state_license', 'suspend_license', 'reinstate_license'];

export function UndoButton({ record }: { record: Record }) {
  if (!usePermissions().sell || record.event !== 'changed' || !record.subject) return null;
  if (OF_LICENSES.includes(record.command ?? '')) return <OfLicense id={record.subject} record={record} />;
  const change = earlierPlan(record);
  return change ? <OfPlan id={record.subject} index={record.index} change={change} /> : null;
}

function useUndo(index: number) {
  const { dialog, open, close } = useDialog<`undo:${number}`>();
  const button = (
    <Button variant="subtle" size="compact-xs" onClick={() => open(`undo:${index}`)}>
      Undo …
    </Button>
  );
  return { button, isOpen: dialog === `undo:${index}`, close };
}

/** The server undoes only a license's last change, so no older record offers it. */
function OfLicense({ id, record }: { id: string; record: Record }) {
  const { button, isOpen, close } = useUndo(record.index);
  const license = useQuery(queries.license(id)).data;
  const canUndo = license?.can_undo === true;
  const latest = queries.latestRecords({ about: id, event: 'changed' }, 1);
  const last = useQuery({ ...latest, enabled: canUndo, refetchInterval: false }).data?.items[0];
  return (
    <>
      {canUndo && last?.seq === record.seq && button}
      {isOpen && license && <UndoDialog license={license} onClose={close} />}
    </>
  );
}

function OfPlan({ id, index, change }: { id: string; index: number; change: Schemas['PlanChange'] }) {
  const { button, isOpen, close } = useUndo(index);
  const read = () => body(api.GET('/api/v1/plans/{id}', { params: { path: { id } } }));
  const plan = useQuery({ queryKey: ['plans', id], queryFn: read, enabled: isOpen }).data;
  return (
    <>
      {button}
      {isOpen && plan && <PlanDialog plan={plan} change={change} onClose={close} />}
    </>
  );
}

function PlanDialog({ plan, change, onClose }: { plan: Plan; change: Schemas['PlanChange']; onClose: () => void }) {
  const preview = usePlanPreview(plan, change);
  const save = useSave({
    send: (if_version: number, header) =>
      api.PATCH('/api/v1/plans/{id}', { params: { path: { id: plan.id }, header }, body: { ...change, if_version } }),
    successMessage: ({ name }) => `${name} has its earlier values again.`,
    onDone: onClose,
  });
  return (
    <FormDialog
      title={`Undo the change of ${plan.name}`}
      submit="Undo"
      busy={save.isPending}
      waits={!preview.data}
      error={save.error ?? preview.error}
      onSubmit={() => save.mutate(plan.version)}
      onClose={onClose}
    >
      <PlanDifference plan={plan} change={change} preview={preview} />
    </FormDialog>
  );
}
