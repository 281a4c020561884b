import { expect, test } from 'vitest';
import { readText } from './textFile';

const file = (...bytes: number[]) => new Blob([new Uint8Array(bytes)]);

test('a code page is read only if it is named', async () => {
  const ivan = file(0xe8, 0xe2, 0xe0, 0xed);
  expect(await readText(ivan, 9)).toBeUndefined();
  expect(await readText(ivan, 9, 'windows-1251')).toBe('иван');
});

test('a byte order mark and UTF-8 come before the named encoding', async () => {
  expect(await readText(file(0xff, 0xfe, 0x61, 0x01), 9, 'windows-1251')).toBe('š');
  expect(await readText(new Blob(['miloš']), 9, 'windows-1251')).toBe('miloš');
  expect(await readText(file(0xef, 0xbb, 0xbf, 0x9a), 9, 'windows-1252')).toBeUndefined();
});

test('the size limit may split a character', async () => {
  expect(await readText(new Blob(['miloš']), 5)).toBe('milo');
});
