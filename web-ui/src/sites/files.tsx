// Opens and saves the signed files.
import { Button, FileButton, Group, Text } from '@mantine/core';
import { useState } from 'react';
import type { Site } from '../api/sites';
import { notUtf8, readText } from '../format/textFile';
import { download } from '../ui/download';

/** The size limit of a signed file. A larger file is truncated, which is enough for the server to reject it. */
const BYTES_MAX = 1 << 20;

export const saveFile = (name: string, text: string) =>
  download(name, new Blob([text], { type: 'application/octet-stream' }));

export const saveGrant = ({ id, grant, file }: Site) => saveFile(`${id}-${grant.serial}.grant`, file);

export function FileChoice({ label, onRead }: { label: string; onRead: (text: string) => void }) {
  const [name, setName] = useState('No file chosen');
  const read = async (file: File) => {
    const text = await readText(file, BYTES_MAX);
    onRead(text ?? '');
    setName(text === undefined ? notUtf8(file) : file.name);
  };
  return (
    <Group gap="xs">
      <FileButton onChange={(file) => file && void read(file)}>
        {(props) => (
          <Button {...props} variant="default" data-autofocus>
            {label}
          </Button>
        )}
      </FileButton>
      <Text size="sm" c="dimmed" aria-live="polite">
        {name}
      </Text>
    </Group>
  );
}
