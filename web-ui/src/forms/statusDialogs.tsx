// Suspends, reinstates and revokes a license, and undoes its last change.
import { Checkbox, Text } from '@mantine/core';
import type { License } from '../api/queries';
import { useDraftValue } from '../drafts';
import { licenseName, standingText } from '../format/license';
import { ChangeDialog } from '../preview/ChangeDialog';
import { ANY_REASON } from '../preview/changes';
import { useReason } from './useReason';

interface Props {
  license: License;
  onClose: () => void;
}

const STOPS = {
  suspend: {
    title: 'Suspend the license',
    submit: 'Suspend',
    example: 'The invoice is overdue',
    about: 'You can reinstate it at any time.',
  },
  revoke: {
    title: 'Revoke the license',
    submit: 'Revoke license',
    example: 'The order was refunded',
    about: 'This cannot be undone: the key never works again. To stop a license temporarily, suspend it.',
  },
};

export function StopDialog(props: Props & { kind: keyof typeof STOPS }) {
  const { example, about, ...labels } = STOPS[props.kind];
  const { form, reason, input } = useReason(example);
  return (
    <ChangeDialog
      {...props}
      {...labels}
      danger
      form={form}
      change={{ reason }}
      previewed={ANY_REASON}
      successMessage={standingText}
    >
      <Text size="sm">{about}</Text>
      {input}
    </ChangeDialog>
  );
}

export function ReinstateDialog(props: Props) {
  const suspensions = props.license.suspensions?.filter(({ overridden }) => !overridden) ?? [];
  const others = suspensions.filter(({ source }) => source !== 'staff');
  const [all, setAll] = useDraftValue(others.length > 0 && others.length === suspensions.length);
  return (
    <ChangeDialog
      {...props}
      title="Reinstate the license"
      submit="Reinstate"
      kind="reinstate"
      change={{ all }}
      successMessage={standingText}
    >
      {others.length > 0 && (
        <Checkbox
          label="Override the suspensions that are not from staff"
          description={`${others.map(({ text }) => text).join(' ')} Each stays overridden until it ends.`}
          checked={all}
          onChange={(event) => setAll(event.currentTarget.checked)}
        />
      )}
    </ChangeDialog>
  );
}

export function UndoDialog(props: Props) {
  return (
    <ChangeDialog
      {...props}
      title="Undo the last change"
      submit="Undo"
      kind="undo"
      change={{}}
      successMessage={(after) => `The change was undone. ${standingText(after)}`}
    >
      <Text size="sm">
        {licenseName(props.license)}. {props.license.meters && 'A period of a meter that has closed stays closed.'}
      </Text>
    </ChangeDialog>
  );
}
