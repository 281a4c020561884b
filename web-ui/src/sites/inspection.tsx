// Shows what the server found in a file, before anyone acts on it.

import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, body, type Schemas } from '../api/client';
import { entitlementsText } from '../format/entitlements';
import { offlineText } from '../format/plan';
import { seatNumber } from '../format/seats';
import { dateText, dateTimeText } from '../format/time';
import { UTC } from '../format/timeZone';
import { Callout } from '../ui/Callout';
import { ShortId } from '../ui/CopyIcon';
import { FactList } from '../ui/FactList';
import { QueryResult } from '../ui/QueryResult';
import { Table } from '../ui/Table';
import { additionsText, unitsText } from './units';

type Inspected = Schemas['InspectedFile'];

export const useInspection = (file: string) =>
  useQuery({
    queryKey: ['site file', file],
    queryFn: () => body(api.POST('/api/v1/grant/inspect', { body: { file } })),
    enabled: file !== '',
    gcTime: 0,
  });

export function Inspection(props: { query: ReturnType<typeof useInspection>; expected: 'request' | 'grant' }) {
  const { query, expected } = props;
  if (!query.isEnabled) return null;
  return (
    <QueryResult query={query}>
      {(file) =>
        file[expected] ? (
          <>
            {file.request && <Request request={file.request} file={file} />}
            {file.grant && <Grant grant={file.grant} />}
            <Changes changes={file.changes} />
            {file.problem && (
              <Callout tone="bad" title={`This ${expected} will be refused`} alert>
                {file.problem}
              </Callout>
            )}
            {file.problem && file.request && file.known && (
              <Text size="sm">
                For a restored or copied site, continue anyway: after the refusal, you can allow it on this page.
              </Text>
            )}
          </>
        ) : (
          <Callout tone="bad" alert>{`This is not a ${expected} file.`}</Callout>
        )
      }
    </QueryResult>
  );
}

/** Who loses and who gains by a grant. */
export function Changes({ changes = [] }: { changes?: Schemas['GrantChange'][] }) {
  return [true, false].map((isLoss) => {
    const texts = changes.filter(({ is_loss }) => is_loss === isLoss).map(({ text }) => text);
    return (
      texts.length > 0 && (
        <Callout
          key={String(isLoss)}
          tone={isLoss ? 'warn' : undefined}
          title={isLoss ? 'What is lost' : 'What changes'}
        >
          <ul>
            {texts.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </Callout>
      )
    );
  });
}

function Request({ request, file: { site, known } }: { request: Schemas['SiteRequest']; file: Inspected }) {
  return (
    <>
      <FactList
        facts={{
          Customer: known?.grant.customer ?? 'New site',
          Site: <ShortId value={site} />,
          Requested: dateTimeText(request.state.at),
          'Installed serial': request.serial || 'none',
          Signature: 'valid',
        }}
      />
      {request.warning && <Callout tone="warn">{request.warning}</Callout>}
      {!known && <Callout>Anyone can make a first request. Confirm the site's id with your customer.</Callout>}
    </>
  );
}

function Grant({ grant }: { grant: Schemas['SiteGrant'] }) {
  return (
    <>
      <FactList
        facts={{
          'Granted to': grant.customer,
          Serial: grant.serial,
          Expires: dateText(grant.expires_at, UTC),
          Signature: 'valid',
        }}
      />
      <Table
        label="Licenses of the grant"
        rows={grant.licenses}
        columns={[
          { label: 'License', wrap: true, cell: ({ name }) => name },
          { label: 'Seats', align: 'right', cell: ({ terms }) => seatNumber(terms.seats) },
          { label: 'Overage', align: 'right', cell: ({ terms }) => terms.overage_max },
          { label: 'Ends', cell: ({ expires_at }) => dateText(expires_at) },
          { label: 'Offline', wrap: true, cell: ({ terms, ...license }) => offlineText({ ...license, ...terms }) },
          {
            label: 'Entitlements',
            wrap: true,
            cell: ({ terms }) => entitlementsText(terms.entitlements).replaceAll('\n', ', ') || 'none',
          },
        ]}
      />
      {grant.licenses
        .filter(({ units }) => units)
        .map((license) => (
          <Text key={license.id} size="sm">
            {license.name} has {unitsText(license)}.
          </Text>
        ))}
      {grant.licenses.filter(additionsText).map((license) => (
        <Text key={license.id} size="sm">
          In addition, {license.name} has {additionsText(license)}.
        </Text>
      ))}
    </>
  );
}
