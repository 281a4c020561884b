// The vendor's dialogs for sites.
import { Checkbox, MultiSelect, Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body, type Schemas } from '../api/client';
import { withoutKey } from '../api/find';
import { type License, queries } from '../api/queries';
import type { Site } from '../api/sites';
import { useSave } from '../api/useSave';
import { licenseName } from '../format/license';
import { dateText, endOfDay } from '../format/time';
import { UTC } from '../format/timeZone';
import { LastDayInput } from '../forms/LastDayInput';
import { Warnings } from '../ui/Callout';
import { FormDialog } from '../ui/FormDialog';
import { SaveDialog } from '../ui/SaveDialog';
import { FileChoice, saveGrant } from './files';
import { Changes, Inspection, useInspection } from './inspection';
import { ReturningBalances } from './meters';
import { UsageTotals } from './UsageTotals';

/** Issues a grant and saves its file. */
export const useIssue = (onDone?: () => void) =>
  useSave({
    send: (body: Schemas['NewGrant'], header) => api.POST('/api/v1/sites', { params: { header }, body }),
    successMessage: ({ grant }) => `Grant ${grant.serial} was saved. Send it to ${grant.customer}.`,
    onDone: (site) => {
      saveGrant(site);
      onDone?.();
    },
  });

/** Asks what a grant would change. Nothing is issued. */
export const usePreview = (grant: Schemas['NewGrant'], enabled: boolean) =>
  useQuery({
    queryKey: ['grant preview', grant],
    queryFn: () => body(api.POST('/api/v1/sites/preview', { body: grant })),
    enabled,
    gcTime: 0,
    retry: false,
  });

export function IssueForm({ onClose }: { onClose: () => void }) {
  const [file, setFile] = useState('');
  const [chosen, setChosen] = useState<License[]>([]);
  const [replaces, setReplaces] = useState(false);
  const [lastDay, setLastDay] = useState('');
  // Without a choice, the site keeps its setting.
  const [selfRenewal, setSelfRenewal] = useState<boolean>();
  const inspection = useInspection(file);
  const save = useIssue(onClose);
  const ids = chosen.map(({ id }) => id);
  const known = inspection.data?.known;
  const grant = {
    file,
    ...(known && !replaces && ids.length > 0 ? { add_licenses: ids } : { licenses: ids }),
    expires_at: lastDay ? endOfDay(lastDay, UTC) : null,
  };
  const preview = usePreview(grant, Boolean(inspection.data?.request && (known || ids.length > 0)));
  const submit = () => save.mutate({ ...grant, self_renewal: selfRenewal });
  return (
    <FormDialog
      title="Issue a grant"
      submit="Issue and save"
      busy={save.isPending}
      // A request with a problem can still be submitted: the server refuses and stores it, and the vendor can then
      // allow it.
      waits={!inspection.data?.request || preview.isLoading}
      error={save.error}
      onSubmit={submit}
      onClose={onClose}
    >
      <FileChoice label="Choose the request file" onRead={setFile} />
      <Inspection query={inspection} expected="request" />
      <LicensesSelect chosen={chosen} onChange={setChosen} />
      {known && ids.length > 0 && (
        <Checkbox
          label="Drop the site's other licenses"
          checked={replaces}
          onChange={(event) => setReplaces(event.currentTarget.checked)}
        />
      )}
      <LastDayInput
        description="If empty, a first grant lasts 90 days, and a renewal as long as the one before. A grant cannot be revoked."
        zone={UTC}
        value={lastDay}
        onChange={(event) => setLastDay(event.currentTarget.value)}
      />
      <Checkbox
        label="The site may fetch renewals"
        description="It then renews from this cluster without asking you, as long as its licenses are active."
        checked={selfRenewal ?? known?.self_renewal ?? false}
        onChange={(event) => setSelfRenewal(event.currentTarget.checked)}
      />
      <Changes changes={preview.data?.changes} />
    </FormDialog>
  );
}

/** The first licenses with a status that can be granted beside the chosen ones. */
function useFound(status: 'active' | 'not_started', search: string | undefined, chosen: License[]) {
  const found = useInfiniteQuery({
    ...queries.licenses({ search, status, customer: chosen[0]?.customer.id, sort: 'customer' }),
    enabled: search !== undefined,
  });
  return found.data?.pages[0]?.items ?? [];
}

function LicensesSelect({ chosen, onChange }: { chosen: License[]; onChange: (licenses: License[]) => void }) {
  const [typed, setTyped] = useState('');
  const [asked] = useDebouncedValue(typed.trim(), 200);
  const search = useQuery({ queryKey: ['without key', asked], queryFn: () => withoutKey(asked, 'id') }).data;
  const found = [useFound('active', search, chosen), useFound('not_started', search, chosen)].flat();
  const known = new Map([...chosen, ...found].map((license) => [license.id, license]));
  return (
    <MultiSelect
      label="Licenses"
      description="Their keys stop working on this cluster. A renewal adds them to the licenses that the site has."
      searchable
      hidePickedOptions
      data={[...known].map(([value, license]) => ({ value, label: `${licenseName(license)} …${license.key_hint}` }))}
      filter={({ options }) => options}
      searchValue={typed}
      onSearchChange={setTyped}
      value={chosen.map(({ id }) => id)}
      onChange={(ids) => onChange(ids.flatMap((id) => known.get(id) ?? []))}
    />
  );
}

export function ImportForm({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState('');
  const save = useSave({
    send: (file: string, header) => api.POST('/api/v1/sites/usage', { params: { header }, body: { file } }),
    successMessage: ({ grant }) => `The usage of ${grant.customer} was imported.`,
  });
  const site = save.data;
  return (
    <FormDialog
      title="Import a usage report"
      submit={site ? 'Done' : 'Import'}
      busy={save.isPending}
      waits={!text}
      error={save.error}
      onSubmit={site ? onClose : () => save.mutate(text)}
      onClose={onClose}
    >
      <Warnings title="A total has fallen" warnings={site?.warnings} />
      {site?.usage ? (
        <UsageTotals usage={site.usage} grant={site.grant} />
      ) : (
        <FileChoice label="Choose the usage file" onRead={setText} />
      )}
    </FormDialog>
  );
}

export function RemoveForm({ site: { id, grant, meters }, onClose }: { site: Site; onClose: () => void }) {
  return (
    <SaveDialog
      title={`Remove the site of ${grant.customer}`}
      submit="Remove"
      danger
      send={(_, header) => api.DELETE('/api/v1/sites/{id}', { params: { path: { id }, header } })}
      successMessage={() => 'The site was removed.'}
      onClose={onClose}
    >
      <Text size="sm">
        Its licenses can then be used here or at another site: {grant.licenses.map(({ name }) => name).join(', ')}. Its
        grant stays valid until {dateText(grant.expires_at, UTC)}.
      </Text>
      <ReturningBalances meters={meters} />
    </SaveDialog>
  );
}

export function FreeForm(props: { site: Site; license: Schemas['LeavingLicense']; onClose: () => void }) {
  const { site, license, onClose } = props;
  return (
    <SaveDialog
      title={`Free a license of ${site.grant.customer}`}
      submit="Free"
      danger
      send={(_, header) =>
        api.POST('/api/v1/sites/{id}/free-license', {
          params: { path: { id: site.id }, header },
          body: { license: license.id },
        })
      }
      successMessage={() => 'The license is free.'}
      onClose={onClose}
    >
      <Text size="sm">
        {license.id} can then be used twice: here at once, and at the site until {dateText(license.until, UTC)}, unless
        the site installs its last grant.
      </Text>
      <ReturningBalances meters={site.meters?.filter((meter) => meter.license === license.id)} />
    </SaveDialog>
  );
}
