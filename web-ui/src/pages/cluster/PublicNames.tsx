import { Button, Stack } from '@mantine/core';
import { api } from '../../api/client';
import type { Cluster } from '../../api/queries';
import { useSave } from '../../api/useSave';
import { dateText } from '../../format/time';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { FactList } from '../../ui/FactList';
import { Panel } from '../../ui/PageLayout';

type Certificate = Cluster['public_certificates'][number];

function stateText({ expires_at, order_at, cause }: Certificate): string {
  const valid = expires_at ? `Certified until ${dateText(expires_at)}` : 'No certificate yet';
  if (cause) return `${valid}. See the notice above.`;
  return order_at ? `${valid}. Next renewal: ${dateText(order_at)}` : `${valid}. An order is under way.`;
}

export function PublicNames({ view, mayChange }: { view: Cluster; mayChange: boolean }) {
  const save = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/cluster/certificates/retry', { params: { header } }),
    successMessage: () => 'The order has started.',
  });
  const names = view.public_certificates;
  if (names.length === 0) return null;
  const canRetry = names.some(
    ({ cause, order_at }) => order_at && cause && !['rate_limit', 'listener'].includes(cause),
  );
  return (
    <Panel title="Public names">
      <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
        <FactList
          wide={names.map(({ name }) => name)}
          facts={Object.fromEntries(names.map((it) => [it.name, stateText(it)]))}
        />
        {save.error && <ErrorMessage error={save.error} />}
        {mayChange && canRetry && (
          <Button variant="default" w="fit-content" loading={save.isPending} onClick={() => save.mutate(undefined)}>
            Order again now
          </Button>
        )}
      </Stack>
    </Panel>
  );
}
