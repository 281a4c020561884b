// Frees a borrowed seat with the code of its computer.
import { TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, type Schemas } from '../api/client';
import { dateTimeText } from '../format/time';
import { SaveDialog } from '../ui/SaveDialog';

/** The loan of the codes, if none of them ended one. */
const usedBefore = ({ sessions, already_ended = [] }: Schemas['Returned']) =>
  already_ended.length === sessions.length && already_ended.at(-1);

export function ReturnSeatForm({ onClose }: { onClose: () => void }) {
  const form = useForm({ initialValues: { return_code: '' } });
  return (
    <SaveDialog
      title="Return a seat"
      submit="Return seat"
      form={form}
      fields={{ return_code: {} }}
      send={(body) => api.POST('/api/v1/licenses/return', { body })}
      successMessage={(returned) => (usedBefore(returned) ? '' : 'The seat was returned.')}
      onDone={(returned) => {
        const loan = usedBefore(returned);
        if (!loan) return onClose();
        const how = loan.returned ? 'was already returned' : 'had already ended';
        form.setFieldError('return_code', `This loan ${how} on ${dateTimeText(loan.ended_at)}. No seat was freed.`);
      }}
      onClose={onClose}
    >
      <TextInput
        label="Return code"
        description={
          <>
            Get it from the application, or with <span className="mono">python -m usher_client borrow return</span>
          </>
        }
        placeholder="return_…"
        autoComplete="off"
        spellCheck={false}
        data-autofocus
        {...form.getInputProps('return_code')}
      />
    </SaveDialog>
  );
}
