import { usePermissions } from '../../auth/login';
import { Outbox } from '../../mail/Outbox';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { EmptyState } from '../../ui/QueryResult';

export function Page() {
  const isAdmin = usePermissions().invite;
  return (
    <PageLayout title="Messages" about="Notices about your licenses and your team">
      <Panel flush>
        {isAdmin ? <Outbox /> : <EmptyState title="Only your team's administrators can read the messages" />}
      </Panel>
    </PageLayout>
  );
}
