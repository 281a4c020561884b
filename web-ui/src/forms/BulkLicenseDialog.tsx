// Applies one action to many licenses. It lists each license with what will happen to it, and then with what happened.
import { type ReactNode, useState } from 'react';
import { Problem } from '../api/client';
import type { License } from '../api/queries';
import { useBulk } from '../api/useBulk';
import { discardDraft } from '../drafts';
import { licenseName } from '../format/license';
import type { Header, Reply } from '../preview/changes';
import { Callout } from '../ui/Callout';
import { FormDialog } from '../ui/FormDialog';

export interface BulkProps {
  licenses: License[];
  /** Receives the licenses that were changed. */
  onChanged: (licenses: License[]) => void;
  onClose: () => void;
}

export interface BulkRow<Answer> {
  license: License;
  /** What will happen. */
  forecast?: ReactNode;
  /** Missing if the license is left out. */
  send?: (header: Header) => Reply<Answer>;
}

export function BulkLicenseDialog<Answer>(
  props: Omit<BulkProps, 'licenses'> & {
    title: string;
    submit: string;
    danger?: boolean;
    waits?: boolean;
    rows: BulkRow<Answer>[];
    form: { isValid: () => boolean; validate: () => { hasErrors: boolean } };
    resultText: (answer: Answer) => string;
    children: ReactNode;
  },
) {
  const { rows, onClose } = props;
  const bulk = useBulk<BulkRow<Answer>>(({ license }) => license.id);
  const [hasStarted, setStarted] = useState(false);
  const outcomes = new Map(bulk.outcomes.map((outcome) => [outcome.item.license.id, outcome]));
  const changed = bulk.outcomes.filter(({ error }) => !error).length;
  const open = rows.filter(
    ({ license, send }) => send && (outcomes.get(license.id)?.error || !outcomes.has(license.id)),
  );
  const isFinished = hasStarted && open.length === 0 && !props.waits;
  const run = async () => {
    if (props.form.validate().hasErrors) return;
    setStarted(true);
    discardDraft();
    const results = await bulk.run(open, ({ send }, header) => send?.(header) ?? Promise.reject());
    props.onChanged(results.filter(({ error }) => !error).map(({ item }) => item.license));
  };
  return (
    <FormDialog
      title={props.title}
      submit={isFinished ? 'Done' : hasStarted ? 'Try the others again' : props.submit}
      dismiss={hasStarted ? 'Close' : undefined}
      danger={props.danger && !isFinished}
      busy={bulk.isRunning}
      waits={props.waits || (!hasStarted && open.length === 0 && props.form.isValid())}
      onSubmit={isFinished ? onClose : run}
      onClose={onClose}
    >
      {/* A repetition must be the same request, so the inputs are gone after the first attempt. */}
      {hasStarted ? (
        <Callout tone={changed < rows.length && !bulk.isRunning ? 'warn' : undefined} alert={!bulk.isRunning}>
          {`${changed} of ${rows.length} went through.`}
        </Callout>
      ) : (
        props.children
      )}
      <ul className="plain bulk-rows" aria-label="Selected licenses">
        {rows.map(({ license, forecast }) => {
          const outcome = outcomes.get(license.id);
          return (
            <li key={license.id}>
              <b>{licenseName(license)}</b> <span className="mono dim">…{license.key_hint}</span>
              {outcome?.error && <Callout tone="bad">{failureText(outcome.error)}</Callout>}
              <div>{outcome && !outcome.error ? props.resultText(outcome.data as Answer) : forecast}</div>
            </li>
          );
        })}
      </ul>
    </FormDialog>
  );
}

const failureText = (error: Error) =>
  error instanceof Problem && error.isTemporary
    ? `The result is unknown. ${error.message} Trying again within ten minutes is safe.`
    : `Nothing was saved. ${error.message}`;
