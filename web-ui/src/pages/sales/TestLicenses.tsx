// Lists the licenses that were bought with test cards, after the vendor has switched to a live key.
import { Button, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, body } from '../../api/client';
import { useSave } from '../../api/useSave';
import { usePermissions } from '../../auth/login';
import { quantity } from '../../format/refusal';
import { Callout } from '../../ui/Callout';
import { FormDialog } from '../../ui/FormDialog';
import { useDialog } from '../../ui/useDialog';

const PATH = '/api/v1/billing/test-licenses';

export function TestLicenses() {
  const { dialog, open, close } = useDialog<'test-licenses'>();
  const { administer } = usePermissions();
  const count = useQuery({ queryKey: ['test-licenses'], queryFn: () => body(api.GET(PATH)) }).data?.licenses.length;
  const revoke = useSave({
    send: (_: undefined, header) => api.DELETE(PATH, { params: { header } }),
    successMessage: () => 'The test licenses are revoked.',
    onDone: close,
  });
  if (!count) return null;
  return (
    <Callout tone="warn" title={`${quantity(count, 'license')} from test mode`}>
      <div>Nobody has paid for these. Going live suspends them; revoke them to end them permanently.</div>
      {administer && (
        <div>
          <Button variant="default" onClick={() => open('test-licenses')}>
            Revoke test licenses
          </Button>
        </div>
      )}
      {dialog === 'test-licenses' && (
        <FormDialog
          title={`Revoke ${quantity(count, 'license')}?`}
          submit="Revoke"
          danger
          busy={revoke.isPending}
          error={revoke.error}
          onSubmit={() => revoke.mutate(undefined)}
          onClose={close}
        >
          <Text size="sm">This cannot be undone. Licenses that you made or imported stay.</Text>
        </FormDialog>
      )}
    </Callout>
  );
}
