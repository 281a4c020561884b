// Imports a spreadsheet: choose the file, see what is new, create it, save the keys.
import { Button, FileButton, Group, Select, Stack, Text } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import type { Problem, Schemas } from '../api/client';
import { checkTable, importTable, type Report, type TableFile } from '../api/importTable';
import { type Columns, sheetEnd, sheetStart } from '../format/csv';
import { quantity } from '../format/refusal';
import { MailImportedKeys } from '../mail/MailKeys';
import { Callout } from '../ui/Callout';
import { downloadCsv } from '../ui/download';
import { ErrorMessage } from '../ui/ErrorMessage';
import { PageLayout, Panel } from '../ui/PageLayout';
import { type Column, Table } from '../ui/Table';
import { EndDate } from '../ui/Time';

type Imported = Schemas['ImportedLicense'];
type Checked = { table: TableFile; report: Report };

const ROWS_SHOWN = 50;
const HEADINGS = ['Reference', 'Customer', 'E-mail', 'Plan', 'License', 'Seats', 'Starts', 'Ends', 'Key', 'User'];

const ENCODINGS = Object.entries({
  'windows-1252': 'Western European',
  'windows-1250': 'Central European',
  'windows-1251': 'Cyrillic',
  'windows-1253': 'Greek',
  'windows-1254': 'Turkish',
  macintosh: 'Older Mac',
  shift_jis: 'Japanese',
  gbk: 'Simplified Chinese',
  big5: 'Traditional Chinese',
  'euc-kr': 'Korean',
}).map(([value, name]) => ({ value, label: `${name} (${value})` }));

const COLUMNS: Column<Imported>[] = [
  { label: 'Customer', wrap: true, cell: ({ customer }) => customer },
  { label: 'Reference', wrap: true, cell: ({ reference }) => reference },
  { label: 'Plan', wrap: true, cell: ({ plan }) => plan },
  { label: 'Seats', cell: ({ seats }) => seats ?? 'as in the plan' },
  { label: 'Ends', cell: ({ expires_at }) => <EndDate time={expires_at} /> },
  { label: 'Named seats', align: 'right', cell: ({ users }) => users.length },
];

const KEYS: Columns<Imported> = [
  ['Reference', ({ reference }) => reference],
  ['Customer', ({ customer }) => customer],
  ['Plan', ({ plan }) => plan],
  ['Seats', ({ seats }) => seats],
  ['Starts', ({ starts_at }) => sheetStart(starts_at)],
  ['Ends', ({ expires_at }) => sheetEnd(expires_at)],
  ['Key', ({ license_key }) => license_key],
  ['Id', ({ id }) => id],
];

export function Page() {
  const client = useQueryClient();
  const forgetFile = useRef<() => void>(null);
  const [remaining, setRemaining] = useState<number | null>(null);
  const create = useMutation({
    mutationFn: (table: TableFile) => importTable(table, setRemaining),
    onSettled: () => {
      setRemaining(null);
      void client.invalidateQueries();
    },
  });
  const check = useMutation<Checked, Problem, { file: File; encoding: string | null }>({
    mutationFn: ({ file, encoding }) => checkTable(file, encoding),
    onMutate: create.reset,
    // Otherwise the browser ignores the same file after it was corrected.
    onSettled: () => forgetFile.current?.(),
  });
  const { variables: chosen, data: checked } = check;
  const fault = check.error?.fields?.[0];
  const error = fault ? null : (check.error ?? create.error);
  const done = create.data;
  return (
    <PageLayout
      title="Import"
      about="Customers, licenses and named seats from a spreadsheet"
      back={{ to: '/licenses', name: 'Licenses' }}
    >
      <Panel>
        <Stack gap="sm">
          <Text size="sm">
            Save the table as CSV, with one row for each license. <b>Reference</b>, your own number for the customer, is
            required. <b>Key</b> takes a key from another system, <b>User</b> the address for a named seat, and{' '}
            <b>License</b> distinguishes a customer's licenses of one plan. Nothing that exists is changed.
          </Text>
          <Group gap="xs">
            <FileButton resetRef={forgetFile} onChange={(file) => file && check.mutate({ file, encoding: null })}>
              {(props) => (
                <Button {...props} variant={checked && 'default'} loading={check.isPending} disabled={create.isPending}>
                  Choose a file
                </Button>
              )}
            </FileButton>
            <Button
              variant="default"
              onClick={() =>
                downloadCsv(
                  'import',
                  [],
                  HEADINGS.map((heading) => [heading, () => '']),
                )
              }
            >
              Download an empty table
            </Button>
          </Group>
          {fault && (
            <Callout tone="bad" title={`${chosen?.file.name} cannot be imported`} alert>
              {fault.problem}
            </Callout>
          )}
          {chosen && (chosen.encoding || fault?.field === 'encoding') && (
            <Select
              label="Encoding"
              maw={320}
              data={ENCODINGS}
              value={chosen.encoding}
              disabled={create.isPending}
              onChange={(encoding) => check.mutate({ ...chosen, encoding })}
            />
          )}
          {checked && (
            <Summary title={`${chosen?.file.name} ${done ? 'was imported' : 'is valid'}`} report={checked.report} />
          )}
          {error && <ErrorMessage error={error} />}
          {checked && !done && (
            <Group gap="xs">
              <Button loading={create.isPending} onClick={() => create.mutate(checked.table)}>
                {create.isError ? 'Continue the import' : 'Import'}
              </Button>
              <Text size="sm" role="status">
                {remaining !== null && `Still to create: ${remaining.toLocaleString('en')}. Keep this tab open.`}
              </Text>
            </Group>
          )}
          {done?.licenses.some(({ license_key }) => license_key) && (
            <Group gap="xs">
              <Button onClick={() => downloadCsv('license-keys', done.licenses, KEYS)}>Download the keys</Button>
              <Text size="sm">To get them again later, import the same file again.</Text>
            </Group>
          )}
          {done && <MailImportedKeys licenses={done.licenses} />}
        </Stack>
      </Panel>
      {checked && <Preview licenses={checked.report.licenses} />}
    </PageLayout>
  );
}

function Summary({ title, report }: { title: string; report: Report }) {
  const { customers, licenses, named_seats } = report.new;
  return (
    <Callout tone={report.notes.length > 0 ? 'warn' : undefined} title={title} alert>
      <div>
        New: {quantity(customers, 'customer')}, {quantity(licenses, 'license')}, {quantity(named_seats, 'named seat')}.
      </div>
      {report.notes.map((note) => (
        <div key={note}>{note}</div>
      ))}
    </Callout>
  );
}

function Preview({ licenses }: { licenses: Imported[] }) {
  if (licenses.length === 0) return null;
  const part = licenses.length > ROWS_SHOWN ? `The first ${ROWS_SHOWN} of ` : '';
  return (
    <Panel title={`${part}${quantity(licenses.length, 'license')} in the file`} flush>
      <Table
        label="Licenses in the file"
        rows={licenses.slice(0, ROWS_SHOWN)}
        id={({ row }) => `${row}`}
        columns={COLUMNS}
      />
    </Panel>
  );
}
