// The key of a sold license, which the server can show again.
import { Modal, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { GetStarted, KeyBox } from '../activation/GetStarted';
import { billing } from '../api/billing';
import type { License } from '../api/queries';
import { useAccount } from '../auth/login';
import { KeyUsageGuide } from '../integrate/KeyUsageGuide';
import { MailKey } from '../mail/MailKeys';
import { QueryResult } from '../ui/QueryResult';
import { useReturnFocus } from '../ui/returnFocus';

export function ShowKeyDialog({ license, onClose }: { license: License; onClose: () => void }) {
  useReturnFocus();
  const isVendor = useAccount()?.customer === undefined;
  return (
    <Modal opened onClose={onClose} title="The license key" size="lg" closeButtonProps={{ 'aria-label': 'Close' }}>
      {isVendor ? <WithExamples id={license.id} /> : <GetStarted license={license} isOpen />}
    </Modal>
  );
}

function WithExamples({ id }: { id: string }) {
  return (
    <QueryResult query={useQuery(billing.key(id))}>
      {({ key }) => (
        <Stack>
          <KeyBox value={key} />
          <MailKey license={key} />
          <KeyUsageGuide license={key} />
        </Stack>
      )}
    </QueryResult>
  );
}
