// A dialog that makes one call, and closes when it has succeeded.
import type { ComponentProps, ReactNode } from 'react';
import { type Change, useSave } from '../api/useSave';
import { useFieldErrors } from '../forms/useFieldErrors';
import { FormDialog } from './FormDialog';

type Frame = Omit<ComponentProps<typeof FormDialog>, 'busy' | 'error' | 'note' | 'onSubmit'>;
type Form<Values> = Parameters<typeof useFieldErrors>[0] & { values: Values; validate: () => { hasErrors: boolean } };

interface Props<Input, Output> extends Frame, Change<Input, Output> {
  /** `send` gets this form's values, if they are valid. */
  form?: Form<Input>;
  /** What `send` gets without a form. */
  input?: Input;
  /** The inputs that show the API's errors. */
  fields?: Parameters<typeof useFieldErrors>[2];
  /** Shown instead of the error. */
  note?: (save: ReturnType<typeof useSave<Input, Output>>) => ReactNode;
}

export function SaveDialog<Input, Output>(props: Props<Input, Output>) {
  const {
    form,
    input = form?.values,
    fields = {},
    send,
    successMessage,
    onDone = () => props.onClose(),
    ...frame
  } = props;
  const save = useSave({ send, successMessage, onDone });
  return (
    <FormDialog
      {...frame}
      busy={save.isPending}
      error={useFieldErrors(form, save.error, fields)}
      note={props.note?.(save)}
      onSubmit={() => form?.validate().hasErrors || save.mutate(input as Input)}
    />
  );
}
