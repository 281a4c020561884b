// The vendor's name, colour and support address.
import { Button, ColorInput, Group, Stack, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { api, body } from '../../api/client';
import { queries, type Branding as Stored } from '../../api/queries';
import { useSave } from '../../api/useSave';
import { usePermissions } from '../../auth/login';
import { usePageDraft } from '../../drafts';
import { brandVariables } from '../../format/branding';
import { useConflict } from '../../forms/useConflict';
import { Logo } from '../../shell/Logo';
import { Callout } from '../../ui/Callout';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';
import { QueryResult } from '../../ui/QueryResult';

export function Branding() {
  const branding = useQuery({ ...queries.branding, refetchOnWindowFocus: false });
  return <QueryResult query={branding}>{(branding) => <BrandingForm branding={branding} />}</QueryResult>;
}

const SWATCHES = ['#0b7a5e', '#1f6feb', '#5b4bc4', '#9a3b8f', '#b3261e', '#8a5a00', '#2f3a44'];

const toValues = ({ name, colour, support }: Stored) => ({
  name: name ?? '',
  colour: colour ?? '',
  support: support ?? '',
});

function BrandingForm({ branding }: { branding: Stored }) {
  const may = usePermissions().administer;
  const form = useForm({
    initialValues: toValues(branding),
    validate: {
      colour: (value) => (value === '' || /^#[0-9a-f]{6}$/.test(value) ? null : 'Enter a colour such as #0b7a5e.'),
      support: (value) =>
        value === '' || /^(https:\/\/\S+|\S+@\S+)$/.test(value)
          ? null
          : 'Enter an e-mail address or an https:// address.',
    },
  });
  const {
    base = branding,
    accept,
    conflictNote,
  } = useConflict({
    item: branding,
    read: () => body(api.GET('/api/v1/branding')),
    toValues,
    form,
    audit: { command: 'set_branding' },
  });
  usePageDraft('branding', form);
  const save = useSave({
    send: ({ name, colour, support }: typeof form.values, header) =>
      api.PUT('/api/v1/branding', {
        params: { header },
        body: {
          if_version: base.version,
          name: name.trim() || null,
          colour: colour || null,
          support: support.trim() || null,
        },
      }),
    successMessage: () => 'The branding was saved.',
    onDone: accept,
  });
  const { name, colour, support } = form.values;
  return (
    <div className="split">
      <Panel title="Branding">
        <form onSubmit={form.onSubmit((values) => save.mutate(values))} noValidate>
          <Stack gap="sm">
            {!may && <Callout>You can view the settings. Only an owner can change them.</Callout>}
            <TextInput
              label="Name"
              description="Shown on the sign-in page and in the customer portal. Leave empty for usher."
              placeholder="Example Ltd"
              maxLength={200}
              readOnly={!may}
              {...form.getInputProps('name')}
            />
            <ColorInput
              label="Colour"
              description="For buttons and the logo on the sign-in page and in the customer portal"
              placeholder="#0b7a5e"
              format="hex"
              swatches={SWATCHES}
              swatchesPerRow={7}
              withPreview={colour !== ''}
              readOnly={!may}
              eyeDropperButtonProps={{ 'aria-label': 'Pick a colour from the screen' }}
              {...form.getInputProps('colour')}
              onChange={(value) => form.setFieldValue('colour', value.toLowerCase())}
            />
            <TextInput
              label="Support"
              description="Where customers get help: an e-mail address or an https:// address"
              placeholder="help@example.com"
              maxLength={200}
              readOnly={!may}
              {...form.getInputProps('support')}
            />
            {conflictNote(save) ?? (save.error && <ErrorMessage error={save.error} />)}
            {may && (
              <Group justify="flex-end">
                <Button type="submit" loading={save.isPending} disabled={!form.isDirty()}>
                  Save
                </Button>
              </Group>
            )}
          </Stack>
        </form>
      </Panel>
      <Panel title="Preview">
        <div className="preview" style={brandVariables(colour)}>
          <Logo size={36} />
          <b>Sign in to {name.trim() || 'usher'}</b>
          <span className="preview-button">Sign in</span>
          <span className="dim small">{support.trim() ? `Help: ${support.trim()}` : 'No support address'}</span>
        </div>
      </Panel>
    </div>
  );
}
