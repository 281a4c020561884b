// What a change would do to a license, as the server has computed it.

import { Stack, Text } from '@mantine/core';
import type { Schemas } from '../api/client';
import { withReadableDays } from '../format/time';
import { SentenceList } from '../ui/Callout';
import { DiffTable } from '../ui/DiffTable';
import { differences, type Wording } from './differences';

export function ChangePreview(props: Wording & { preview: Schemas['LicensePreview'] }) {
  const { preview } = props;
  const rows = differences(preview, props);
  const losing = props.isForBuyer ? 'What your team loses' : 'Who loses access';
  return (
    <Stack gap="sm" aria-live="polite">
      {rows.length > 0 ? <DiffTable rows={rows} /> : <Text size="sm">No value of the license changes now.</Text>}
      <SentenceList tone="warn" title={losing} sentences={preview.losses.sentences.map(withReadableDays)} />
      <SentenceList title="What continues" sentences={preview.continues.map(withReadableDays)} />
      <SentenceList tone="warn" sentences={preview.notes} />
    </Stack>
  );
}
