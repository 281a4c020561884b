// What can be done to one computer: deactivate it, or extend its trial.
import { Text } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api } from '../api/client';
import type { Computer, Moves } from '../api/computers';
import type { License } from '../api/queries';
import { useAccount } from '../auth/login';
import { computerName, movesText, stopsText } from '../format/computers';
import { dateInputValue, dateText, endOfDay } from '../format/time';
import { LastDayInput } from '../forms/LastDayInput';
import { Callout } from '../ui/Callout';
import { SaveDialog } from '../ui/SaveDialog';

interface Props {
  license: License;
  computer: Computer;
  onClose: () => void;
}

export function DeactivateDialog({ license, computer, moves, onClose }: Props & { moves?: Moves }) {
  const name = computerName(computer);
  const isStaff = useAccount()?.customer === undefined;
  const isFree = isStaff || license.seats.in_use > license.seats.limit;
  const isUsedUp = !isFree && moves?.left === 0;
  return (
    <SaveDialog
      title={`Deactivate ${name}?`}
      submit="Deactivate"
      danger
      waits={isUsedUp}
      input={computer.id}
      send={(activation, header) =>
        api.POST('/api/v1/licenses/{id}/deactivate', {
          params: { path: { id: license.id }, header },
          body: { activation },
        })
      }
      successMessage={() => `${name} was deactivated.`}
      onClose={onClose}
    >
      <Text size="sm">{stopsText(computer)}</Text>
      {moves && isUsedUp ? (
        <Callout tone="warn">{`${movesText(moves)} Ask your vendor to deactivate this computer.`}</Callout>
      ) : (
        <Text size="sm">
          {isFree
            ? 'This uses no move.'
            : `Another computer can take its place at once. This uses one move. ${moves ? movesText(moves) : ''}`}
        </Text>
      )}
    </SaveDialog>
  );
}

export function ExtendTrialForm({ license, computer, onClose }: Props) {
  const name = computerName(computer);
  const form = useForm({
    initialValues: { until: dateInputValue(computer.trial_ends_at) },
    validate: { until: (date) => (date ? null : 'Choose a date.') },
  });
  return (
    <SaveDialog
      title={`Extend the trial of ${name}`}
      submit="Save"
      form={form}
      fields={{ ends_at: { input: 'until' } }}
      send={({ until }, header) =>
        api.POST('/api/v1/licenses/{id}/extend-trial', {
          params: { path: { id: license.id }, header },
          body: { activation: computer.id, ends_at: endOfDay(until) },
        })
      }
      successMessage={() => `The trial of ${name} ends on ${dateText(endOfDay(form.values.until))}.`}
      onClose={onClose}
    >
      <LastDayInput
        description="Only for this computer. It learns of the date at its next check."
        data-autofocus
        {...form.getInputProps('until')}
      />
    </SaveDialog>
  );
}
