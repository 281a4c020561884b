// Adds or edits an identity provider. Its client secret is never shown; it can be kept, replaced or removed.
import { PasswordInput, SegmentedControl, Stack, Switch, Text, Textarea, TextInput } from '@mantine/core';
import { type UseFormReturnType, useForm } from '@mantine/form';
import { notifications } from '@mantine/notifications';
import { useEffect } from 'react';
import { api, body, type Schemas } from '../api/client';
import type { Provider } from '../api/queries';
import { useSave } from '../api/useSave';
import { SERVER_URL } from '../basePath';
import { useDraft } from '../drafts';
import { callbackUrl, KINDS, parseScopes } from '../format/identityProvider';
import { CopyIcon } from '../ui/CopyIcon';
import { FormDialog } from '../ui/FormDialog';
import { CustomerSelect } from './CustomerSelect';
import { fieldErrors } from './fieldErrors';
import { useConflict } from './useConflict';

type Kind = Schemas['IdentityProviderKind'];

/**
 * Has the server check a saved provider, and warns if it is unusable. If the check gets no answer, the provider stays
 * saved.
 */
async function warnIfUnusable({ id, name }: Provider) {
  const check = api.GET('/api/v1/identity-providers/{id}/check', { params: { path: { id } } });
  const message = (await body(check).catch(() => null))?.problem;
  if (message) notifications.show({ color: 'orange', title: `${name} does not work yet`, message, autoClose: 30_000 });
}

interface Values {
  kind: Kind;
  name: string;
  issuer: string;
  client_id: string;
  client_secret: string;
  without_secret: boolean;
  scopes: string;
  self_registration: boolean;
  accept_on_acquire: boolean;
  audience: string;
  keys: string;
  for_customer: boolean;
  customer: string;
  groups_claim: string;
}

const FIELDS = [
  'name',
  'issuer',
  'client_id',
  'client_secret',
  'scopes',
  'self_registration',
  'accept_on_acquire',
  'audience',
  'keys',
  'customer',
  'groups_claim',
] as const;

/** Labels of the inputs, by the field names that the API's messages contain. */
const LABELS: { [name: string]: string } = {
  client_id: 'a client ID',
  client_secret: 'a client secret',
  accept_on_acquire: 'tokens that identify users',
  self_registration: 'new customers who sign in',
};

/** Replaces field names in an API message by the labels of the form. */
const inOurWords = (message: string) =>
  message.startsWith('missing; without it')
    ? 'Enter the client id that the provider gave you.'
    : message.replace(/\b(?:an? )?([a-z]+(?:_[a-z]+)+)\b/g, (all, name) => LABELS[name] ?? all);

/** The pinned keys as JSON, or null if the field is empty. */
const keysIn = (text: string): { [member: string]: never } | null => (text.trim() ? JSON.parse(text) : null);

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Whether the provider serves only one customer. Such a provider is not used for signing in. */
const isForCustomer = ({ kind, for_customer }: Values) => for_customer && kind !== 'github';

function initialValues(provider?: Provider): Values {
  return {
    kind: provider?.kind ?? 'google',
    name: provider?.name ?? KINDS.google.name,
    issuer: provider?.issuer ?? '',
    client_id: provider?.client_id ?? '',
    client_secret: '',
    without_secret: false,
    scopes: provider?.scopes.join(' ') ?? '',
    self_registration: provider?.self_registration ?? false,
    accept_on_acquire: provider?.accept_on_acquire ?? false,
    audience: provider?.audience ?? '',
    keys: provider?.keys ? JSON.stringify(provider.keys, null, 2) : '',
    for_customer: Boolean(provider?.customer),
    customer: provider?.customer ?? '',
    groups_claim: provider?.groups_claim ?? '',
  };
}

export function IdentityProviderForm({ provider, onClose }: { provider?: Provider; onClose: () => void }) {
  const form = useForm<Values>({
    initialValues: initialValues(provider),
    validate: {
      name: (value, values) =>
        value.trim() ? null : `Enter a name${isForCustomer(values) ? '' : ' for the sign-in button'}.`,
      customer: (value, values) => (value || !isForCustomer(values) ? null : 'Choose the customer.'),
      issuer: (value, { kind }) => (provider || kind !== 'oidc' || value.trim() ? null : 'Enter the issuer URL.'),
      keys: (value) => (!value.trim() || isJson(value) ? null : 'This is not valid JSON.'),
    },
  });
  const { base, conflictNote } = useConflict({
    item: provider,
    read: ({ id }) => body(api.GET('/api/v1/identity-providers/{id}', { params: { path: { id } } })),
    toValues: initialValues,
    form,
  });
  useDraft(form, ['client_secret']);
  const save = useSave({
    send: (values: Values, header) => {
      // Ignore fields that were filled in before switching to GitHub.
      const hasTokens = (provider?.kind ?? values.kind) !== 'github';
      const signsIn = !isForCustomer(values);
      const terms = {
        name: values.name.trim(),
        self_registration: signsIn && values.self_registration,
        accept_on_acquire: hasTokens && values.accept_on_acquire,
      };
      const client_id = (signsIn && values.client_id.trim()) || null;
      const groups_claim = (terms.accept_on_acquire && values.groups_claim.trim()) || null;
      const audience = (hasTokens && values.audience.trim()) || null;
      const keys = hasTokens ? keysIn(values.keys) : null;
      const secret = signsIn ? values.client_secret.trim() : '';
      const scopes = parseScopes(values.scopes);
      return provider
        ? api.PATCH('/api/v1/identity-providers/{id}', {
            params: { path: { id: provider.id }, header },
            body: {
              ...terms,
              client_id,
              client_secret: values.without_secret ? null : secret || undefined,
              scopes,
              audience,
              keys,
              groups_claim: groups_claim === ((base ?? provider).groups_claim ?? null) ? undefined : groups_claim,
              if_version: (base ?? provider).version,
            },
          })
        : api.POST('/api/v1/identity-providers', {
            params: { header },
            body: {
              ...terms,
              kind: values.kind,
              issuer: values.kind === 'google' ? undefined : values.issuer.trim() || undefined,
              client_id: client_id ?? undefined,
              client_secret: secret || undefined,
              scopes: scopes.length > 0 ? scopes : undefined,
              audience: audience ?? undefined,
              keys: keys ?? undefined,
              customer: signsIn ? undefined : values.customer,
              groups_claim: groups_claim ?? undefined,
            },
          });
    },
    successMessage: ({ name, client_id }) =>
      provider
        ? `${name} was saved.`
        : `${name} was added.${client_id ? ' The sign-in page now has a button for it.' : ''}`,
    onDone: (saved) => {
      onClose();
      void warnIfUnusable(saved);
    },
  });
  const { kind } = form.values;
  const forCustomer = isForCustomer(form.values);
  const hidden: readonly string[] = [
    ...(provider || kind === 'google' ? ['issuer'] : []),
    ...(kind === 'github' ? ['accept_on_acquire', 'audience', 'keys'] : []),
    ...(form.values.accept_on_acquire ? [] : ['audience', 'groups_claim']),
    ...(forCustomer ? ['client_id', 'client_secret', 'scopes', 'self_registration'] : ['customer']),
  ];
  const { at, all } = fieldErrors(
    save.error,
    FIELDS.filter((field) => !hidden.includes(field)),
  );
  // biome-ignore lint/correctness/useExhaustiveDependencies: run once per response
  useEffect(() => {
    form.setErrors(Object.fromEntries(Object.entries(at).map(([name, message]) => [name, inOurWords(message)])));
    const first = FIELDS.find((field) => at[field]);
    if (first) form.getInputNode(first)?.focus();
  }, [save.error]);
  const choose = (kind: Kind) => {
    const isPreset = Object.values(KINDS).some(({ name }) => name === form.values.name);
    const name = kind === 'oidc' ? '' : KINDS[kind].name;
    form.setValues({ kind, ...((isPreset || !form.values.name) && { name }) });
  };
  return (
    <FormDialog
      title={provider ? `Edit ${provider.name}` : 'Add an identity provider'}
      submit={provider ? 'Save' : 'Add provider'}
      busy={save.isPending}
      error={all ? null : save.error}
      note={conflictNote(save)}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={onClose}
    >
      {!provider && (
        <SegmentedControl
          fullWidth
          aria-label="Kind"
          data={Object.entries(KINDS).map(([value, { name }]) => ({ value, label: name }))}
          value={kind}
          onChange={(value) => choose(value as Kind)}
        />
      )}
      {!provider && kind !== 'github' && (
        <Switch
          label="Only for one customer"
          description="It identifies the users of that customer's licenses, and signs nobody in. Cannot be changed later."
          checked={forCustomer}
          onChange={({ currentTarget: { checked } }) =>
            form.setValues({ for_customer: checked, accept_on_acquire: checked })
          }
        />
      )}
      {forCustomer ? (
        <CustomerSelect disabled={provider !== undefined} {...form.getInputProps('customer')} />
      ) : (
        <Registered kind={kind} />
      )}
      <TextInput
        label="Name"
        description={forCustomer ? undefined : 'Shown on the sign-in button'}
        placeholder="Acme"
        maxLength={200}
        data-autofocus
        {...form.getInputProps('name')}
      />
      {!provider && kind !== 'google' && (
        <TextInput
          label={kind === 'github' ? 'Address' : 'Issuer'}
          description={
            kind === 'github'
              ? 'Only for GitHub Enterprise. Leave empty for github.com.'
              : 'Exactly as in the discovery document, including a trailing slash. Cannot be changed later.'
          }
          placeholder={kind === 'github' ? 'https://github.com' : 'https://id.example.com'}
          maxLength={200}
          {...form.getInputProps('issuer')}
        />
      )}
      {!forCustomer && <SignIn form={form} provider={provider} />}
      {kind !== 'github' && <Seats form={form} />}
    </FormDialog>
  );
}

type Form = Pick<UseFormReturnType<Values>, 'values' | 'getInputProps'>;

/** What the provider needs to sign people in. */
function SignIn({ form, provider }: { form: Form; provider?: Provider }) {
  const { kind } = form.values;
  return (
    <>
      <TextInput
        label="Client id"
        description="From the provider. Without it, nobody can sign in with this provider."
        maxLength={200}
        autoComplete="off"
        {...form.getInputProps('client_id')}
      />
      <PasswordInput
        label="Client secret"
        description={
          provider?.has_secret
            ? 'Stored, and never shown. Leave empty to keep it.'
            : 'Stored encrypted, and never shown again.'
        }
        maxLength={500}
        autoComplete="off"
        disabled={form.values.without_secret}
        {...form.getInputProps('client_secret')}
      />
      {provider?.has_secret && (
        <Switch label="Remove the secret" {...form.getInputProps('without_secret', { type: 'checkbox' })} />
      )}
      <TextInput
        label="Scopes"
        description="Separated by spaces. Leave empty for the defaults."
        placeholder={kind === 'github' ? 'read:user user:email' : 'openid email profile'}
        {...form.getInputProps('scopes')}
      />
      <Switch
        label="Create a customer account for unknown users"
        description="Otherwise, only people who were invited can sign in."
        {...form.getInputProps('self_registration', { type: 'checkbox' })}
      />
    </>
  );
}

/** How to register usher at the provider, with the redirect URI. */
function Registered({ kind }: { kind: Kind }) {
  const callback = callbackUrl(SERVER_URL);
  return (
    <div>
      <Text size="sm" c="dimmed" mb={6}>
        {KINDS[kind].register} Enter this redirect URI there:
      </Text>
      <div className="secret">
        <span data-testid="callback">{callback}</span>
        <CopyIcon value={callback} what="redirect URI" />
      </div>
    </div>
  );
}

/** Whether the provider's tokens identify the user of a seat. */
function Seats({ form }: { form: Form }) {
  return (
    <Stack gap="sm">
      <Switch
        label="Accept its tokens when an application requests a seat"
        description="For plans that count users. The application sends the user's token."
        {...form.getInputProps('accept_on_acquire', { type: 'checkbox' })}
      />
      {form.values.accept_on_acquire && (
        <TextInput
          label="Audience"
          description="The value that the tokens must contain: usually the application's client id"
          maxLength={200}
          {...form.getInputProps('audience')}
        />
      )}
      {form.values.accept_on_acquire && (
        <TextInput
          label="Claim with groups"
          description="Only if the rules of a license use the provider's groups"
          placeholder="groups"
          maxLength={200}
          {...form.getInputProps('groups_claim')}
        />
      )}
      <Textarea
        label="Pinned keys"
        description="Only if this server cannot reach the provider: its public keys as a JSON Web Key Set. Leave empty to fetch them."
        placeholder='{"keys": […]}'
        autosize
        minRows={2}
        maxRows={8}
        className="code-input"
        {...form.getInputProps('keys')}
      />
    </Stack>
  );
}
