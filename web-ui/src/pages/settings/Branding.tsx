// The vendor's name, logo, colour and links.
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
import { useFieldErrors } from '../../forms/useFieldErrors';
import { Logo } from '../../shell/Logo';
import { Callout } from '../../ui/Callout';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';
import { QueryResult } from '../../ui/QueryResult';
import { LogoInput } from './LogoInput';

export function Branding() {
  const branding = useQuery({ ...queries.branding, refetchOnWindowFocus: false });
  return <QueryResult query={branding}>{(branding) => <BrandingForm branding={branding} />}</QueryResult>;
}

const SWATCHES = ['#0b7a5e', '#1f6feb', '#5b4bc4', '#9a3b8f', '#b3261e', '#8a5a00', '#2f3a44'];

const LINKS = [
  ['website_url', 'Website', 'https://example.com'],
  ['terms_url', 'Terms of service', 'https://example.com/terms'],
  ['privacy_url', 'Privacy policy', 'https://example.com/privacy'],
] as const;

const LINK_ERROR = { message: 'Enter an address that starts with https:// and has no spaces.' };

const toValues = ({ name, colour, support, website_url, terms_url, privacy_url }: Stored) => ({
  name: name ?? '',
  colour: colour ?? '',
  support: support ?? '',
  website_url: website_url ?? '',
  terms_url: terms_url ?? '',
  privacy_url: privacy_url ?? '',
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
    send: ({ name, colour, support, website_url, terms_url, privacy_url }: typeof form.values, header) =>
      api.PUT('/api/v1/branding', {
        params: { header },
        body: {
          if_version: base.version,
          name: name.trim() || null,
          colour: colour || null,
          support: support.trim() || null,
          website_url: website_url.trim() || null,
          terms_url: terms_url.trim() || null,
          privacy_url: privacy_url.trim() || null,
        },
      }),
    successMessage: () => 'The branding was saved.',
    onDone: accept,
  });
  const error = useFieldErrors(form, save.error, {
    website_url: LINK_ERROR,
    terms_url: LINK_ERROR,
    privacy_url: LINK_ERROR,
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
              description="Shown in the shop, the customer portal and mails. Leave empty for usher."
              placeholder="Example Ltd"
              maxLength={200}
              readOnly={!may}
              {...form.getInputProps('name')}
            />
            {may && <LogoInput hasLogo={Boolean(branding.logo_url)} />}
            <ColorInput
              label="Colour"
              description="For buttons, links and the menu"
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
            {LINKS.map(([field, label, example]) => (
              <TextInput
                key={field}
                label={label}
                placeholder={example}
                maxLength={200}
                readOnly={!may}
                {...form.getInputProps(field)}
              />
            ))}
            {conflictNote(save) ?? (error && <ErrorMessage error={error} />)}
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
          {branding.logo_url ? (
            <img className="vendor-logo" src={branding.logo_url} alt="Your logo" height={40} />
          ) : (
            !name.trim() && <Logo size={36} />
          )}
          <b>Sign in to {name.trim() || 'usher'}</b>
          <span className="preview-button">Sign in</span>
          <span className="dim small">{support.trim() ? `Help: ${support.trim()}` : 'No support address'}</span>
        </div>
      </Panel>
    </div>
  );
}
