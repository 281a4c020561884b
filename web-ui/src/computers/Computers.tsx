// The activated computers of a license, for staff and in the portal.
import { Button, Stack, Text } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { type Computer, computers, type Moves } from '../api/computers';
import type { License } from '../api/queries';
import { useAccount, usePermissions } from '../auth/login';
import { computerName, ghostsText, movesText } from '../format/computers';
import { seatCount } from '../format/seats';
import { dateText } from '../format/time';
import { Callout } from '../ui/Callout';
import { Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { SearchBox } from '../ui/SearchBox';
import { Status } from '../ui/Status';
import { type Column, PagedTable } from '../ui/Table';
import { EndDate, RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { DeactivateDialog, ExtendTrialForm } from './computerDialogs';
import { ActivateForm, ReturnCodeForm } from './withoutNetwork';

/** A list with more computers than this has a search box. */
const FEW = 10;

const COLUMNS: Column<Computer>[] = [
  {
    label: 'Computer',
    wrap: true,
    cell: (computer) => (
      <div>
        <b>{computerName(computer)}</b> {computer.is_beyond_seats && <Status tone="warn">over the limit</Status>}
        <div className="dim small">{[computer.os, computer.app, computer.version].filter(Boolean).join(' · ')}</div>
      </div>
    ),
  },
  { label: 'Activated', cell: ({ activated_at }) => dateText(activated_at) },
  {
    label: 'Last seen',
    cell: ({ last_seen_at, by_file }) => (by_file ? 'Has no network' : <RelativeTime time={last_seen_at} />),
  },
];

const TRIAL_END: Column<Computer> = {
  label: 'Trial ends',
  cell: ({ trial_ends_at }) => <EndDate time={trial_ends_at} />,
};

/** `more` is another action beside the title. */
export function Computers({ license, more }: { license: License; more?: ReactNode }) {
  const { id, status, seats } = license;
  const isTrial = license.trial === true;
  const { dialog, open, close } = useDialog<'activate' | 'return' | `computer:${string}`>();
  const [search, setSearch] = useState('');
  const may = usePermissions();
  const isCustomer = Boolean(useAccount()?.customer);
  const query = useInfiniteQuery({ ...computers.list(id, search), refetchInterval: 4000 });
  const moves = useQuery({ ...computers.moves(id), enabled: !isTrial }).data;
  const chosen = query.data?.pages.flatMap(({ items }) => items).find(({ id }) => dialog === `computer:${id}`);
  const action: Column<Computer> = {
    label: '',
    align: 'right',
    cell: (computer) => (
      <RowButton of={computerName(computer)} onClick={() => open(`computer:${computer.id}`)}>
        {isTrial ? 'Extend' : 'Deactivate'}
      </RowButton>
    ),
  };
  const mayAct = isTrial ? may.extendTrials : may.support;
  const actions = (
    <>
      {(isTrial || seats.in_use > FEW || search) && (
        <SearchBox label="Find a computer" value={search} onChange={setSearch} />
      )}
      {more}
      {!isTrial && may.support && status === 'active' && (
        <Button variant="default" size="xs" onClick={() => open('activate')}>
          Activate a computer without a network
        </Button>
      )}
      {/* The portal has this in the menu of its page. */}
      {!isTrial && may.support && !isCustomer && seats.in_use > 0 && (
        <Button variant="default" size="xs" onClick={() => open('return')}>
          Enter a return code
        </Button>
      )}
    </>
  );
  return (
    <Panel title="Computers" flush actions={actions}>
      <PagedTable
        label="Computers"
        query={query}
        columns={[...COLUMNS, ...(isTrial ? [TRIAL_END] : []), ...(mayAct ? [action] : [])]}
        empty={
          search ? (
            <EmptyState title={`No computer matches "${search}"`} />
          ) : (
            <EmptyState title="No computers yet">
              A computer appears here when {license.product.name} is started on it with this key.
            </EmptyState>
          )
        }
      />
      {moves && <Notes license={license} moves={moves} />}
      {dialog === 'activate' && <ActivateForm license={license} onClose={close} />}
      {dialog === 'return' && <ReturnCodeForm license={license} onClose={close} />}
      {chosen && isTrial && <ExtendTrialForm license={license} computer={chosen} onClose={close} />}
      {chosen && !isTrial && <DeactivateDialog license={license} computer={chosen} moves={moves} onClose={close} />}
    </Panel>
  );
}

function Notes({ license: { seats }, moves }: { license: License; moves: Moves }) {
  const ghosts = seats.ended_permits ?? seats.ghosts + moves.endless_ghosts;
  const until = moves.over_seats_until;
  const isCustomer = useAccount()?.customer !== undefined;
  if (seats.in_use === 0 && ghosts === 0) return null;
  return (
    <Stack className="inside" gap="xs">
      {seats.in_use > seats.limit && (
        <Callout tone="warn" title={`This license is for ${seatCount(seats.limit, 'computer')}`}>
          {until && Date.parse(until) > Date.now()
            ? `Deactivate ${seats.in_use - seats.limit} by ${dateText(until)}; that uses no moves. After that, those marked "over the limit" stop working.`
            : `Those marked "over the limit" stop working. Deactivate ${seats.in_use - seats.limit} to choose which ones stay.`}
        </Callout>
      )}
      <Text size="xs" c="dimmed">
        {moves.limit > 0 &&
          (isCustomer
            ? 'Deactivating a computer uses one move. '
            : 'The customer uses one move to deactivate a computer. ')}
        {movesText(moves)} {ghosts > 0 && ghostsText(ghosts)} "Last seen" can be a day behind.
      </Text>
    </Stack>
  );
}
