// Selects one of any number of licenses. The server searches them.
import { Combobox, Select } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { withoutKey } from '../api/find';
import { type License, queries } from '../api/queries';
import { licenseName } from '../format/license';
import { keyHint } from '../format/pasted';

export function LicenseSelect({ value, onChange }: { value: License; onChange: (id: string) => void }) {
  // Null while the list is closed, when the input shows the selected license.
  const [typed, setTyped] = useState<string | null>(null);
  const [asked] = useDebouncedValue(typed?.trim() ?? '', 200);
  const checked = useQuery({ queryKey: ['without key', asked], queryFn: () => withoutKey(asked, 'id') });
  const search = checked.data;
  const query = useInfiniteQuery({
    ...queries.licenses({ search: keyHint(search ?? '') ?? search, sort: 'customer' }),
    enabled: typed !== null && search !== undefined,
  });
  const found = query.data?.pages[0]?.items ?? [];
  const hints = new Map(found.map(({ id, key_hint }) => [id, key_hint]));
  return (
    <Select
      size="xs"
      className="license-choice"
      searchable
      aria-label="License"
      placeholder="Customer, reference or key"
      nothingFoundMessage={
        (checked.error ?? query.error)?.message ??
        (checked.isFetching || query.isFetching ? 'Searching …' : 'No license found')
      }
      data={found.map((license) => ({ value: license.id, label: licenseName(license) }))}
      filter={({ options }) => options}
      searchValue={typed ?? licenseName(value)}
      onInput={(event) => setTyped(event.currentTarget.value)}
      onDropdownOpen={() => setTyped((text) => text ?? '')}
      onDropdownClose={() => setTyped(null)}
      // The end of the key distinguishes licenses with the same name.
      rightSection={
        <span className="key-hint chosen-key">
          …{value.key_hint} <Combobox.Chevron size="xs" />
        </span>
      }
      rightSectionWidth={88}
      rightSectionPointerEvents="none"
      renderOption={({ option }) => (
        <div>
          {option.label} <span className="key-hint">…{hints.get(option.value)}</span>
        </div>
      )}
      value={null}
      onChange={(id) => id && onChange(id)}
    />
  );
}
