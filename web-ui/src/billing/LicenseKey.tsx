// The key of a sold license, which the server can show again.
import { Button, CopyButton, Modal, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import { KeyUsageGuide } from '../ui/KeyUsageGuide';
import { QueryResult } from '../ui/QueryResult';
import { useReturnFocus } from '../ui/returnFocus';

export function LicenseKey({ value }: { value: string }) {
  return (
    <Stack>
      <div className="secret sold-key">
        <span data-testid="secret">{value}</span>
        <CopyButton value={value}>
          {({ copied, copy }) => (
            <Button variant="filled" ff="text" onClick={copy}>
              {copied ? 'Copied' : 'Copy key'}
            </Button>
          )}
        </CopyButton>
      </div>
      <KeyUsageGuide license={value} first="Any program" />
    </Stack>
  );
}

export function KeyOfLicense({ id }: { id: string }) {
  return <QueryResult query={useQuery(billing.key(id))}>{({ key }) => <LicenseKey value={key} />}</QueryResult>;
}

export function ShowKeyDialog({ id, onClose }: { id: string; onClose: () => void }) {
  useReturnFocus();
  return (
    <Modal opened onClose={onClose} title="The license key" size="lg" closeButtonProps={{ 'aria-label': 'Close' }}>
      <KeyOfLicense id={id} />
    </Modal>
  );
}
