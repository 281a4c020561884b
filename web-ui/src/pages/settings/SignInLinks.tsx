// Whether a mailed link opens the portal for the customers that staff have made or imported.
import { Stack, Switch } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { queries } from '../../api/queries';
import { useSave } from '../../api/useSave';
import { usePermissions } from '../../auth/login';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';

export function SignInLinks() {
  const { administer } = usePermissions();
  const links = useQuery(queries.signInLinks).data;
  const save = useSave({
    send: (all_customers: boolean, header) =>
      api.PUT('/api/v1/sign-in/link', { params: { header }, body: { all_customers } }),
    successMessage: () => 'The setting was saved.',
  });
  return (
    <Panel title="Sign-in links">
      <Stack gap="sm" maw={560}>
        <Switch
          label="Customers that you made or imported can open the portal with a mailed link"
          description={`The reader of a customer's address becomes its admin, if it never had people.${links?.by_mail === false ? ' This needs a mail server.' : ''}`}
          disabled={!administer || !links}
          checked={save.isPending ? save.variables : links?.all_customers === true}
          onChange={(event) => save.mutate(event.currentTarget.checked)}
        />
        {save.error && <ErrorMessage error={save.error} />}
      </Stack>
    </Panel>
  );
}
