// Asks for the encoding of a file that is not UTF-8. The command line offers the same encodings.
import { NativeSelect, type NativeSelectProps } from '@mantine/core';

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

export function EncodingSelect(props: NativeSelectProps) {
  return <NativeSelect label="Encoding" data={[{ value: '', label: 'Choose …' }, ...ENCODINGS]} {...props} />;
}
