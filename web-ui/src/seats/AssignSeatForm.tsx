// Assigns seats to one or several e-mail addresses.
import { Autocomplete, Checkbox } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { notifications } from '@mantine/notifications';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, Problem } from '../api/client';
import { type License, queries } from '../api/queries';
import { useBulk } from '../api/useBulk';
import { discardDraft, draftKey, useDraftValue } from '../drafts';
import { addressesIn } from '../format/addresses';
import { quantity } from '../format/refusal';
import { pasteInOneLine } from '../forms/AddressInput';
import { fieldErrors } from '../forms/fieldErrors';
import { Failures } from '../ui/Failures';
import { FormDialog } from '../ui/FormDialog';

export function AssignSeatForm(props: {
  license: License;
  /** Fills in the address. */
  email?: string;
  onClose: () => void;
}) {
  const { license, onClose } = props;
  const [text, setText] = useDraftValue(props.email ?? '');
  const [isMissing, setMissing] = useState(false);
  const bulk = useBulk<string>();
  const [mails, setMails] = useState(true);
  const isNamed = license.plan.holder === 'named_user' && Boolean(license.kind);
  const [asked] = useDebouncedValue(text, 200);
  const addresses = addressesIn(text);
  const isMany = addresses.length > 1;
  // Suggestions: people of the customer. Any other address can be typed.
  const persons = useInfiniteQuery({
    ...queries.persons({ customer: license.customer.id, search: asked.trim() }),
    enabled: !isMany,
  });
  const found = persons.data?.pages.flatMap(({ items }) => items) ?? [];
  const names = new Map(found.map((person) => [person.email, person.name]));
  // Text that is not an address is sent unchanged, so that the server explains what is wrong.
  const items = isMany ? addresses : text.trim() ? [addresses[0] ?? text.trim()] : [];
  const failed = bulk.outcomes.filter(({ item, error }) => error && items.includes(item));
  const error = failed[0]?.error;
  const { at } = fieldErrors(!isMany && error instanceof Problem ? error : null, ['email']);
  const submit = async () => {
    setMissing(items.length === 0);
    const draft = draftKey();
    const outcomes = await bulk.run(items, (email, header) =>
      api.POST('/api/v1/licenses/{id}/assign', {
        params: { path: { id: license.id }, header },
        body: { email, mail: (isNamed && mails) || undefined },
      }),
    );
    if (items.length === 0 || outcomes.some(({ item, error }) => error && items.includes(item))) return;
    discardDraft(draft);
    notifications.show({
      message: isMany ? `${quantity(items.length, 'seat')} assigned.` : `Seat assigned to ${items[0]}.`,
    });
    onClose();
  };
  const action = isMany ? `Assign ${quantity(addresses.length, 'seat')}` : 'Assign';
  return (
    <FormDialog
      title={isMany ? 'Assign seats' : 'Assign a seat'}
      submit={isMany && error ? 'Try the others again' : action}
      busy={bulk.isRunning}
      error={at.email ? null : error}
      note={isMany && error ? <Failures failed={failed} count={items.length} verb="went through" /> : undefined}
      onSubmit={submit}
      onClose={onClose}
    >
      <Autocomplete
        label="E-mail"
        description={`The person who signs in to the application with this address gets the seat. They need no account here. Paste several addresses to assign several seats.${license.plan.holder === 'named_user' ? '' : ' Assignments take effect when the plan uses named seats.'}`}
        placeholder="ann@example.com"
        data-autofocus
        // An open list would cover the button.
        openOnFocus={false}
        // No suggestion for an address that is already complete.
        data={isMany ? [] : [...names.keys()].filter((known) => known !== text.trim().toLowerCase())}
        // The server has already filtered, by names too.
        filter={({ options }) => options}
        renderOption={({ option }) => (
          <div>
            {names.get(option.value)}
            <div className="dim small">{option.value}</div>
          </div>
        )}
        value={text}
        error={
          at.email
            ? 'Enter an address such as ann@example.com.'
            : isMissing && items.length === 0 && 'Enter an e-mail address.'
        }
        onChange={setText}
        onPaste={(event) => pasteInOneLine(event, setText)}
      />
      {isNamed && (
        <Checkbox
          label="Mail them how to start"
          checked={mails}
          onChange={(event) => setMails(event.currentTarget.checked)}
        />
      )}
    </FormDialog>
  );
}
