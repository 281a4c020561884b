// The vendor's list of sites, with the renewals that need a decision.

import { Anchor, Button, Group } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { type Site, sitesQuery } from '../api/sites';
import { usePermissions } from '../auth/login';
import { quantity } from '../format/refusal';
import { seatCount } from '../format/seats';
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { Callout } from '../ui/Callout';
import { ShortId } from '../ui/CopyIcon';
import { ErrorMessage } from '../ui/ErrorMessage';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { Status } from '../ui/Status';
import { type Column, Table } from '../ui/Table';
import { EndDate, RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { saveFile, saveGrant } from './files';
import { Changes } from './inspection';
import { FreeForm, ImportForm, IssueForm, RemoveForm, useIssue, usePreview } from './vendorForms';

const COLUMNS: Column<Site>[] = [
  { label: 'Customer', wrap: true, cell: customer },
  {
    label: 'Licenses',
    wrap: true,
    cell: ({ grant }) => (
      <div>
        {grant.licenses.map(({ id, name, terms }) => (
          <div key={id}>
            <Link to="/licenses/$id" params={{ id }}>
              {name}, {seatCount(terms.seats)}
            </Link>
          </div>
        ))}
      </div>
    ),
  },
  { label: 'Serial', align: 'right', cell: ({ grant }) => grant.serial },
  { label: 'Expires', cell: ({ grant }) => <EndDate time={grant.expires_at} zone={UTC} /> },
  { label: 'Last usage report', cell: lastReport },
  { label: 'Id', wide: true, cell: ({ id }) => <ShortId value={id} /> },
];

/** The customer's name, with links that download the site's refused requests. */
function customer({ id, grant, refusals }: Site) {
  const kept = refusals.filter(({ file }) => file);
  return (
    <div>
      <b>{grant.customer}</b>
      {kept.map(({ reason, at, file }) => (
        <div key={reason}>
          <Anchor component="button" size="xs" ta="left" onClick={() => saveFile(`${id}-${reason}.request`, file)}>
            Request refused as {reason}, {dateText(at, UTC)}
          </Anchor>
        </div>
      ))}
    </div>
  );
}

function lastReport({ usage }: Site) {
  if (!usage) return 'none';
  const over = usage.licenses.reduce((sum, { seats_over }) => sum + seats_over, 0);
  return (
    <>
      <RelativeTime time={usage.to} /> {over > 0 && <Status tone="warn">{quantity(over, 'seat')} over</Status>}
    </>
  );
}

export function VendorSites({ mayIssue }: { mayIssue: boolean }) {
  const { dialog, open, close } = useDialog<'issue' | 'import' | `${'remove' | 'free'}:${string}`>();
  const query = useQuery(sitesQuery);
  const sites = [...(query.data?.items ?? [])].sort((one, other) =>
    one.grant.expires_at.localeCompare(other.grant.expires_at),
  );
  const removed = sites.find(({ id }) => dialog === `remove:${id}`);
  const { sell } = usePermissions();
  const actions = sell && mayIssue && (
    <>
      <Button variant="default" onClick={() => open('import')}>
        Import usage
      </Button>
      <Button onClick={() => open('issue')}>Issue grant</Button>
    </>
  );
  const buttons = (site: Site) => (
    <Group gap={5} justify="flex-end" wrap="nowrap">
      {sell &&
        site.leaving?.map(({ id }) => (
          <Button key={id} variant="default" size="compact-xs" onClick={() => open(`free:${id}`)}>
            Free …{id.slice(-6)}
          </Button>
        ))}
      <Button variant="default" size="compact-xs" onClick={() => saveGrant(site)}>
        Save grant
      </Button>
      {sell && (
        <Button variant="default" size="compact-xs" onClick={() => open(`remove:${site.id}`)}>
          Remove
        </Button>
      )}
    </Group>
  );
  return (
    <PageLayout title="Sites" about="Customers who run their own cluster under your grant" actions={actions}>
      {!mayIssue && (
        <Callout title="This cluster cannot issue grants yet">
          Create its certificate with `usher key certify --sites` where the root key is, and install it with `usher key
          install`.
        </Callout>
      )}
      {sites.map((site) => site.refused && <Decision key={site.id} site={site} refused={site.refused} />)}
      {sites.map((site) => (
        <Notices key={site.id} customer={site.grant.customer} notices={site.notices} />
      ))}
      <Panel flush>
        <QueryResult query={query}>
          {() =>
            sites.length === 0 ? (
              <EmptyState title="No sites yet">
                A site sends you a request file, and you answer it with a grant.
              </EmptyState>
            ) : (
              <Table label="Sites" rows={sites} columns={[...COLUMNS, { label: '', align: 'right', cell: buttons }]} />
            )
          }
        </QueryResult>
      </Panel>
      {query.data?.complete === false && <Callout>There are more sites: `usher grant list --all` shows them.</Callout>}
      {dialog === 'issue' && <IssueForm onClose={close} />}
      {dialog === 'import' && <ImportForm onClose={close} />}
      {sites.map((site) =>
        site.leaving?.map(
          (license) =>
            dialog === `free:${license.id}` && (
              <FreeForm key={license.id} site={site} license={license} onClose={close} />
            ),
        ),
      )}
      {removed && <RemoveForm site={removed} onClose={close} />}
    </PageLayout>
  );
}

function Notices({ customer, notices }: { customer: string; notices: string[] }) {
  if (notices.length === 0) return null;
  return (
    <Callout tone="warn" title={`About the grant of ${customer}`}>
      <ul>
        {[...new Set(notices)].map((notice) => (
          <li key={notice}>{notice}</li>
        ))}
      </ul>
    </Callout>
  );
}

function Decision({ site, refused }: { site: Site; refused: NonNullable<Site['refused']> }) {
  const allow = useIssue();
  const { sell } = usePermissions();
  const preview = usePreview({ file: refused.file }, sell && Boolean(refused.file));
  return (
    <Callout
      tone={refused.reason === 'copied' ? 'bad' : 'warn'}
      title={`A renewal for ${site.grant.customer} was refused`}
    >
      <div>
        {refused.detail} If you allow it, only this copy can renew from now on.
        {site.allowed > 0 && ` You have allowed this ${quantity(site.allowed, 'time')} before.`}
      </div>
      <Changes changes={preview.data?.changes} />
      {allow.error && <ErrorMessage error={allow.error} />}
      {!refused.file && <div>The request was too long to keep. To allow it, use `usher grant issue --allow`.</div>}
      {sell && refused.file && (
        <Button
          variant="default"
          size="xs"
          mt="xs"
          w="fit-content"
          loading={allow.isPending}
          onClick={() => allow.mutate({ file: refused.file, allow: true })}
        >
          Allow and renew
        </Button>
      )}
    </Callout>
  );
}
