// The top-ups and the holds of a meter.
import { Button } from '@mantine/core';
import { useState } from 'react';
import type { AllItems } from '../api/queries';
import { dateText } from '../format/time';
import { RowButton } from '../ui/RowButton';
import { type Column, Table } from '../ui/Table';
import { EndDate, RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { ReleaseDialog, RemoveDialog } from './dialogs';
import type { Hold, TopUp } from './queries';
import { grouped } from './text';

interface Props<Row> {
  license: string;
  meter: string;
  /** The rows of all meters of the license. */
  all: AllItems<Row>;
  mayChange: boolean;
}

const SHOWN = 5;

function List<Row extends { id: string }>(
  props: Props<Row> & {
    title: string;
    about: string;
    rows: Row[];
    columns: Column<Row>[];
    action: Column<Row>['cell'];
  },
) {
  const { title, rows, columns, all } = props;
  const [isWhole, setWhole] = useState(false);
  if (rows.length === 0) return null;
  return (
    <div className="meter-list">
      <header>
        <h3>{title}</h3>
        <span className="dim small">
          {props.about} {!all.complete && `Only ${grouped(all.items.length)} of the license's are loaded.`}
        </span>
        {rows.length > SHOWN && (
          <Button variant="subtle" size="compact-xs" ml="auto" onClick={() => setWhole(!isWhole)}>
            {isWhole ? 'Show fewer' : `Show all ${grouped(rows.length)}`}
          </Button>
        )}
      </header>
      <Table
        label={`${title} of ${props.meter}`}
        rows={isWhole ? rows : rows.slice(0, SHOWN)}
        columns={props.mayChange ? [...columns, { label: '', align: 'right', cell: props.action }] : columns}
      />
    </div>
  );
}

function leftOf({ left, held, used, amount, removed }: TopUp) {
  if (left > 0) return grouped(left);
  const state = removed ? 'removed' : used === amount ? 'used up' : used + held === amount ? 'all held' : 'ended';
  return <span className="dim">{state}</span>;
}

export function TopUps(props: Props<TopUp> & { isStaff: boolean }) {
  const { dialog, open, close } = useDialog<`remove-top-up:${string}`>();
  const rows = props.all.items.filter(({ meter }) => meter === props.meter);
  rows.sort((one, other) => Math.sign(other.left) - Math.sign(one.left) || other.added_at.localeCompare(one.added_at));
  // The reference of a bought top-up is its payment's id at Stripe, which only staff can look up.
  const nameOf = ({ reference }: TopUp) => (!props.isStaff && reference.startsWith('cs_') ? 'Purchase' : reference);
  const removed = props.mayChange && rows.find(({ id }) => dialog === `remove-top-up:${id}`);
  return (
    <>
      <List
        {...props}
        title="Top-ups"
        about="They add to the allowance, and a reset does not change them."
        rows={rows}
        columns={[
          { label: 'Reference', wrap: true, cell: nameOf },
          { label: 'Added', cell: ({ added_at }) => dateText(added_at) },
          { label: 'Ends', cell: ({ until }) => <EndDate time={until} /> },
          { label: 'Amount', align: 'right', cell: ({ amount }) => grouped(amount) },
          { label: 'Left', align: 'right', cell: leftOf },
        ]}
        action={({ id, reference, left, held, removed }) =>
          !removed && left + held > 0 ? (
            <RowButton of={reference} onClick={() => open(`remove-top-up:${id}`)}>
              Remove
            </RowButton>
          ) : null
        }
      />
      {removed && <RemoveDialog license={props.license} topUp={removed} onClose={close} />}
    </>
  );
}

export function Holds(props: Props<Hold>) {
  const { dialog, open, close } = useDialog<`release-hold:${string}`>();
  const rows = props.all.items.filter(({ meter }) => meter === props.meter);
  // The hold of a lost computer has the oldest report.
  rows.sort((one, other) => one.reported_at.localeCompare(other.reported_at));
  const released = props.mayChange && rows.find(({ id }) => dialog === `release-hold:${id}`);
  return (
    <>
      <List
        {...props}
        title="Holds"
        about="Set aside for applications that are running or offline. What they do not use comes back. The hold of a lost computer is charged, unless the vendor releases it."
        rows={rows}
        columns={[
          { label: 'Computer', wrap: true, cell: ({ host }) => host },
          { label: 'Last report', cell: ({ reported_at }) => <RelativeTime time={reported_at} /> },
          { label: 'Charged if silent until', cell: ({ charged_at }) => <EndDate time={charged_at} /> },
          { label: 'Held', align: 'right', cell: ({ held }) => grouped(held) },
        ]}
        action={({ id, host }) => (
          <RowButton of={host ?? id} onClick={() => open(`release-hold:${id}`)}>
            Release
          </RowButton>
        )}
      />
      {released && <ReleaseDialog license={props.license} hold={released} onClose={close} />}
    </>
  );
}
