import { Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, body } from '../api/client';
import type { Product } from '../api/queries';
import { useDraft } from '../drafts';
import { codeFor, keyPrefixFor } from '../format/code';
import { SaveDialog } from '../ui/SaveDialog';
import { SuggestedInput } from './SuggestedInput';
import { useConflict } from './useConflict';

interface Values {
  name: string;
  /** The product's code, or null to derive it from the name. */
  code: string | null;
  key_prefix: string | null;
  renewal_url: string;
  download_url: string;
  activation_text: string;
}

const toValues = (product?: Product): Values => ({
  name: product?.name ?? '',
  code: product?.code ?? null,
  key_prefix: product?.key_prefix ?? null,
  renewal_url: product?.renewal_url ?? '',
  download_url: product?.download_url ?? '',
  activation_text: product?.activation_text ?? '',
});

export function ProductForm(props: { product?: Product; onClose: () => void; onDone?: (product: Product) => void }) {
  const { product } = props;
  const form = useForm<Values>({
    initialValues: toValues(product),
    validate: {
      name: (value) => (value.trim() ? null : 'Enter a name.'),
      code: (value, { name }) => ((value ?? codeFor(name)).trim() ? null : 'Enter a code, such as studio.'),
      key_prefix: (value, { name }) =>
        (value ?? keyPrefixFor(name)).trim() ? null : 'Enter a key prefix, such as CODITECT.',
    },
  });
  const { base, conflictNote } = useConflict({
    item: product,
    read: ({ id }) => body(api.GET('/api/v1/products/{id}', { params: { path: { id } } })),
    toValues,
    form,
  });
  useDraft(form);
  const { name } = form.values;
  return (
    <SaveDialog
      title={product ? `Edit ${product.name}` : 'New product'}
      submit={product ? 'Save' : 'Create product'}
      note={conflictNote}
      form={form}
      fields={{
        name: {},
        code: { message: 'Use 1 to 63 of the characters a-z, 0-9 and hyphen.' },
        key_prefix: { message: 'Use 2 to 16 of the characters A-Z and 0-9, starting with a letter.' },
        renewal_url: { message: 'Enter an address that starts with https://.' },
        download_url: { message: 'Enter an address that starts with https:// and has no spaces.' },
        activation_text: {},
      }}
      send={({ name, code, key_prefix, renewal_url, download_url, activation_text }, header) => {
        const terms = {
          name: name.trim(),
          renewal_url: renewal_url.trim() || null,
          download_url: download_url.trim() || null,
          activation_text: activation_text.trim() || null,
        };
        return base
          ? api.PATCH('/api/v1/products/{id}', {
              params: { path: { id: base.id }, header },
              body: { ...terms, if_version: base.version },
            })
          : api.POST('/api/v1/products', {
              params: { header },
              body: {
                ...terms,
                code: (code ?? codeFor(name)).trim(),
                key_prefix: (key_prefix ?? keyPrefixFor(name)).trim(),
              },
            });
      }}
      successMessage={({ name }) => (product ? `${name} was saved.` : `${name} was created.`)}
      onDone={(saved) => (props.onDone ? props.onDone(saved) : props.onClose())}
      onClose={props.onClose}
    >
      <TextInput label="Name" placeholder="CODITECT" data-autofocus {...form.getInputProps('name')} />
      {!product && (
        <>
          <SuggestedInput
            label="Code"
            description="Short name for commands and the API: a-z, 0-9 and hyphens. Cannot be changed later."
            placeholder="coditect"
            suggestion={codeFor(name)}
            {...form.getInputProps('code')}
          />
          <SuggestedInput
            label="Key prefix"
            description="License keys start with it: A-Z and 0-9. Cannot be changed later."
            placeholder="CODITECT"
            suggestion={keyPrefixFor(name)}
            {...form.getInputProps('key_prefix')}
          />
        </>
      )}
      <TextInput
        label="Download link"
        description="Shown with the key after a purchase, in the key mail and in the portal. Optional."
        placeholder="https://example.com/download"
        {...form.getInputProps('download_url')}
      />
      <Textarea
        label="Activation text"
        description="What customers do with their key. Write {key} to insert it. Optional."
        placeholder={`Enter this key in ${name.trim() || 'CODITECT'}.`}
        rows={3}
        maxLength={1000}
        {...form.getInputProps('activation_text')}
      />
      <TextInput
        label="Renewal page"
        description="Shown when a license has expired or has no free seat. Without it, an expired license leads to the portal."
        placeholder="https://example.com/renew"
        {...form.getInputProps('renewal_url')}
      />
    </SaveDialog>
  );
}
