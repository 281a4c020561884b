// A dialog that applies one change to many objects, and lists what went through.
import { notifications } from '@mantine/notifications';
import { type ReactNode, useState } from 'react';
import { type Outcome, useBulk } from '../api/useBulk';
import { discardDraft, draftKey } from '../drafts';
import { Callout } from './Callout';
import { ErrorMessage } from './ErrorMessage';
import { FormDialog } from './FormDialog';

export function BulkDialog<Item>(props: {
  title: string;
  submit: string;
  danger?: boolean;
  items: Item[];
  /** How an item is called in the list of results. */
  name: (item: Item) => string;
  send: Parameters<ReturnType<typeof useBulk<Item>>['run']>[1];
  /** Returns whether the input is valid. */
  validate?: () => boolean;
  successMessage: string;
  /** Receives the items that failed. */
  onFailed?: (failed: Outcome<Item>[]) => void;
  /** Whether an input shows the error already. */
  hidesErrors?: boolean;
  onClose: () => void;
  /** Called when all changes went through. */
  onDone: () => void;
  children?: ReactNode;
}) {
  const { items, name } = props;
  const bulk = useBulk<Item>();
  const [hasFailed, setFailed] = useState(false);
  const submit = async () => {
    if (props.validate && !props.validate()) return;
    const draft = draftKey();
    const outcomes = (await bulk.run(items, props.send)).filter(({ item }) => items.includes(item));
    const failed = outcomes.filter(({ error }) => error);
    props.onFailed?.(failed);
    setFailed(failed.length > 0);
    if (failed.length > 0) return;
    discardDraft(draft);
    notifications.show({ message: props.successMessage });
    props.onDone();
  };
  return (
    <FormDialog
      title={props.title}
      submit={hasFailed && items.length > 1 ? 'Try the others again' : props.submit}
      danger={props.danger}
      busy={bulk.isRunning}
      onSubmit={submit}
      onClose={props.onClose}
    >
      {props.children}
      {hasFailed && !props.hidesErrors && <Outcomes outcomes={bulk.outcomes} items={items} name={name} />}
    </FormDialog>
  );
}

function Outcomes<Item>(props: { outcomes: Outcome<Item>[]; items: Item[]; name: (item: Item) => string }) {
  const { items, name } = props;
  const failed = props.outcomes.filter(({ item, error }) => error && items.includes(item));
  const [first] = failed;
  if (items.length === 1) return first?.error ? <ErrorMessage error={first.error} /> : null;
  return (
    <Callout tone="warn" title={`${items.length - failed.length} of ${items.length} went through`} alert>
      <ul>
        {failed.map(({ item, error }) => (
          <li key={name(item)}>
            <b>{name(item)}</b>: {error?.message}
          </li>
        ))}
      </ul>
    </Callout>
  );
}
