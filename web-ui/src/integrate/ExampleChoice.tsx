// Lines to copy in a chosen language, and the product file that they contain.
import { Button, CopyButton, Group, NativeSelect, Stack, Text } from '@mantine/core';
import { IconCheck, IconCopy, IconDownload } from '@tabler/icons-react';
import { useState } from 'react';
import { download } from '../ui/download';
import { examples, fileName, type Needs, type ProductFile } from './examples';

export function ExampleChoice(props: { title: string; file: ProductFile; needs: Needs; onCopied?: () => void }) {
  const { title, file, needs, onCopied } = props;
  const all = examples(file, needs);
  const [name, setName] = useState('Python');
  const code = all.find((example) => example.name === name)?.code ?? '';
  const save = () =>
    download(fileName(file), new Blob([`${JSON.stringify(file, null, 2)}\n`], { type: 'application/json' }));
  return (
    <Stack gap="xs" component="section" aria-label={title}>
      <Group justify="space-between">
        <Text fw={600} size="sm">
          {title}
        </Text>
        <NativeSelect
          size="xs"
          aria-label="Example"
          data={all.map(({ name }) => name)}
          value={name}
          onChange={(event) => setName(event.currentTarget.value)}
        />
      </Group>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: long lines scroll, also by keyboard */}
      <section className="code" tabIndex={0} aria-label={`Example: ${name}`}>
        <pre>{code}</pre>
      </section>
      {name === 'curl' && (
        <Text size="sm" c="dimmed">
          Takes one seat, to test the key. It is free again after a few minutes.
          {file.ca && ' If the server has no public TLS certificate, add --cacert with the output of usher key ca.'}
        </Text>
      )}
      <Group gap="xs">
        <CopyButton value={code}>
          {({ copied, copy }) => (
            <Button
              variant="default"
              size="compact-sm"
              leftSection={copied ? <IconCheck size={14} /> : <IconCopy size={14} />}
              onClick={() => {
                copy();
                onCopied?.();
              }}
            >
              {copied ? 'Copied' : 'Copy example'}
            </Button>
          )}
        </CopyButton>
        <Button variant="default" size="compact-sm" leftSection={<IconDownload size={14} />} onClick={save}>
          Save {fileName(file)}
        </Button>
      </Group>
    </Stack>
  );
}
