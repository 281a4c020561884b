// Seats that computers without a network hold until a date: list, borrow, return, write off.
import { Button } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { api } from '../api/client';
import { type License, type Loan, queries } from '../api/queries';
import { usePermissions } from '../auth/login';
import { quantity } from '../format/refusal';
import { dateTimeText } from '../format/time';
import { countsText } from '../format/units';
import { Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { ReasonDialog } from '../ui/ReasonDialog';
import { RowButton } from '../ui/RowButton';
import { type Column, PagedTable } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { BorrowSeatForm } from './BorrowSeatForm';
import { ReturnSeatForm } from './ReturnSeatForm';

const computer = ({ host, session }: Loan) => host ?? session;

const COLUMNS: Column<Loan>[] = [
  {
    label: 'Computer',
    wrap: true,
    cell: (loan) => (
      <div>
        <b>{computer(loan)}</b>
        <div className="dim small">
          {[loan.email ?? loan.system_user, countsText(loan.units)].filter(Boolean).join(' · ')}
        </div>
      </div>
    ),
  },
  { label: 'Until', cell: ({ until }) => dateTimeText(until) },
  { label: 'Borrowed', wide: true, cell: ({ borrowed_at }) => <RelativeTime time={borrowed_at} /> },
  {
    label: 'Borrowed by',
    wrap: true,
    wide: true,
    cell: (loan) => (loan.borrowed_by === 'client' ? 'Its user' : loan.borrowed_by_name),
  },
];

export const hasLoans = ({ borrow_days, seats }: License) => Boolean(borrow_days || seats.loans);

export function BorrowedSeats({ license }: { license: License }) {
  const { dialog, open, close } = useDialog<'borrow' | 'return' | `write-off:${string}`>();
  const query = useInfiniteQuery({ ...queries.loans(license.id), refetchInterval: 5000 });
  const loans = query.data?.pages.flatMap(({ items }) => items) ?? [];
  const lost = loans.find(({ session }) => dialog === `write-off:${session}`);
  const may = usePermissions();
  const days = license.borrow_days ?? 0;
  const writeOff: Column<Loan> = {
    label: '',
    align: 'right',
    cell: (loan) => (
      <RowButton of={`the seat of ${computer(loan)}`} onClick={() => open(`write-off:${loan.session}`)}>
        Write off
      </RowButton>
    ),
  };
  const actions = (
    <>
      {loans.length > 0 && (
        <Button variant="default" size="xs" onClick={() => open('return')}>
          Return a seat
        </Button>
      )}
      {may.assign && days > 0 && license.status === 'active' && (
        <Button variant="default" size="xs" onClick={() => open('borrow')}>
          Borrow a seat
        </Button>
      )}
    </>
  );
  return (
    <Panel title="Borrowed seats" flush actions={actions}>
      <PagedTable
        label="Borrowed seats"
        query={query}
        id={({ session }) => session}
        columns={may.sell ? [...COLUMNS, writeOff] : COLUMNS}
        empty={
          <EmptyState title="No borrowed seats">
            A computer without a network can hold a seat for up to {quantity(days, 'day')}.
            {!may.assign && ' A team admin borrows it.'}
          </EmptyState>
        }
      />
      {dialog === 'borrow' && <BorrowSeatForm license={license} onClose={close} />}
      {dialog === 'return' && <ReturnSeatForm onClose={close} />}
      {lost && <WriteOffDialog loan={lost} onClose={close} />}
    </Panel>
  );
}

function WriteOffDialog({ loan, onClose }: { loan: Loan; onClose: () => void }) {
  return (
    <ReasonDialog
      title={`Write off the seat of ${computer(loan)}`}
      submit="Write off"
      readers="The audit log records it."
      send={(reason, header) =>
        api.POST('/api/v1/sessions/{id}/write-off', {
          params: { path: { id: loan.session }, header },
          body: { reason },
        })
      }
      successMessage={() => `The seat of ${computer(loan)} was written off.`}
      onClose={onClose}
    >
      Do this only if the computer is lost. The seat is free immediately, but the computer can still run the application
      until {dateTimeText(loan.until)}.
    </ReasonDialog>
  );
}
