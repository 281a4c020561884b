// Activates a computer that has no network with its request, and deactivates it with its return code.
import { Button, FileButton, Text, Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { useDraft } from '../drafts';
import { computerName } from '../format/computers';
import { notUtf8, readText } from '../format/textFile';
import { download } from '../ui/download';
import { SaveDialog } from '../ui/SaveDialog';

interface Props {
  license: License;
  onClose: () => void;
}

/** The size limit of a request file. A larger file is truncated, which is enough for the server to reject it. */
const BYTES_MAX = 4096;

export function ActivateForm({ license, onClose }: Props) {
  const form = useForm({
    initialValues: { request: '' },
    validate: { request: (text) => (text.trim() ? null : 'Paste the request, or choose its file.') },
  });
  useDraft(form);
  const read = async (file?: File | null) => {
    if (!file) return;
    const text = await readText(file, BYTES_MAX);
    form.setFieldValue('request', text ?? '');
    if (text === undefined) form.setFieldError('request', notUtf8(file));
  };
  return (
    <SaveDialog
      title="Activate a computer without a network"
      submit="Activate and download"
      form={form}
      fields={{ request: {} }}
      send={(body, header) =>
        api.POST('/api/v1/licenses/{id}/activate', { params: { path: { id: license.id }, header }, body })
      }
      successMessage={(computer) => `${computerName(computer)} is activated. Import the downloaded file there.`}
      onDone={({ file, name, id }) => {
        download(`${name ?? id}.permit`, new Blob([file], { type: 'application/octet-stream' }));
        onClose();
      }}
      onClose={onClose}
    >
      <Textarea
        label="Request of the computer"
        description={`Get it from ${license.product.name} on that computer. Paste it here, or drop its file.`}
        placeholder="borrow_…"
        rows={5}
        spellCheck={false}
        data-autofocus
        onDragOver={(event) => event.preventDefault()}
        onDrop={(event) => {
          const [file] = event.dataTransfer.files;
          if (file) event.preventDefault();
          void read(file);
        }}
        {...form.getInputProps('request')}
      />
      <div>
        <FileButton onChange={read}>
          {(props) => (
            <Button {...props} variant="default" size="xs">
              Choose a file
            </Button>
          )}
        </FileButton>
      </div>
      <Text size="sm" c="dimmed">
        Copy the downloaded file to the computer and import it there. To get a fresh file, enter the same request again:
        the computer is counted only once.
      </Text>
    </SaveDialog>
  );
}

export function ReturnCodeForm({ license, onClose }: Props) {
  const form = useForm({
    initialValues: { return_code: '' },
    validate: { return_code: (text) => (text.trim() ? null : 'Enter the code.') },
  });
  return (
    <SaveDialog
      title="Deactivate a computer without a network"
      submit="Deactivate"
      form={form}
      fields={{ return_code: {} }}
      send={(body, header) =>
        api.POST('/api/v1/licenses/{id}/deactivate', { params: { path: { id: license.id }, header }, body })
      }
      successMessage={() => 'The computer was deactivated.'}
      onClose={onClose}
    >
      <TextInput
        label="Return code"
        description={`${license.product.name} shows it when you deactivate it on that computer.`}
        placeholder="return_…"
        autoComplete="off"
        spellCheck={false}
        data-autofocus
        {...form.getInputProps('return_code')}
      />
    </SaveDialog>
  );
}
