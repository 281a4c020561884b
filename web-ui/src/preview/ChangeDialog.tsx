// The dialog of every change of a license: its inputs, and the server's preview of the result.
import type { ReactNode } from 'react';
import { countsComputers } from '../format/seats';
import { useFieldErrors } from '../forms/useFieldErrors';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { FormDialog } from '../ui/FormDialog';
import { ChangePreview } from './ChangePreview';
import type { Kind } from './changes';
import { type LicenseChange, useLicenseChange } from './useLicenseChange';

type Form = Parameters<typeof useFieldErrors>[0] & { isValid: () => boolean; validate: () => { hasErrors: boolean } };

interface Props<K extends Kind> extends LicenseChange<K> {
  title: string;
  submit?: string;
  danger?: boolean;
  /** `change` is ignored while this form is invalid. */
  form?: Form;
  /** The inputs that show the API's errors. */
  fields?: Parameters<typeof useFieldErrors>[2];
  /** Shown instead of the error. */
  note?: ReactNode;
  children?: ReactNode;
}

export function ChangeDialog<K extends Kind>(props: Props<K>) {
  const { form, onClose } = props;
  const change = form?.isValid() === false ? undefined : props.change;
  const { preview, refusal, saveError, ...state } = useLicenseChange({ ...props, change });
  // A preview is refused while the user types, so its error must not move the focus.
  const error = useFieldErrors(form, refusal ?? saveError, props.fields ?? {}, !refusal);
  const submit = () => {
    if (form?.validate().hasErrors) return;
    if (change) void state.save();
    else onClose();
  };
  return (
    <FormDialog
      title={props.title}
      submit={props.submit ?? 'Save'}
      danger={props.danger}
      busy={state.isSaving}
      waits={state.waits}
      note={
        props.note ?? (error && <ErrorMessage error={error} again={refusal?.isTemporary ? state.reload : undefined} />)
      }
      onSubmit={submit}
      onClose={onClose}
    >
      {props.children}
      {state.isOutdated && (
        <Callout tone="warn" title="The license has changed in the meantime" alert>
          Nothing was saved. Check the new preview, then save again.
        </Callout>
      )}
      {preview && <ChangePreview preview={preview} hasComputers={countsComputers(props.license)} />}
      {saveError?.isTemporary && (
        <Callout>The change may have been saved. Saving again within ten minutes applies it only once.</Callout>
      )}
    </FormDialog>
  );
}
