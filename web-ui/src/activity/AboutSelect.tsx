// Selects what the activity is about: a customer or a license, by name, key or id.

import { Select } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { find } from '../api/find';
import { queries } from '../api/queries';
import { licenseName } from '../format/license';
import { customerLabel, customerOption } from '../forms/CustomerSelect';

export function AboutSelect({ value, onChange }: { value?: string; onChange: (about?: string) => void }) {
  const [search, setSearch] = useState('');
  const [asked] = useDebouncedValue(search.trim(), 200);
  const found = useQuery({ queryKey: ['search', asked], enabled: asked.length > 1, queryFn: () => find(asked) });
  const license = useQuery({ ...queries.license(value ?? ''), enabled: value?.startsWith('lic_') ?? false }).data;
  const customer = useQuery({ ...queries.customer(value ?? ''), enabled: value?.startsWith('cus_') ?? false }).data;
  const options = [
    {
      group: 'Customers',
      items: (found.data?.customers ?? []).map((it) => ({ value: it.id, label: customerLabel(it) })),
    },
    {
      group: 'Licenses',
      items: (found.data?.licenses ?? []).map((license) => ({
        value: license.id,
        label: `${licenseName(license)} …${license.key_hint}`,
      })),
    },
  ];
  const isListed = options.some(({ items }) => items.some((item) => item.value === value));
  const name = (customer && customerLabel(customer)) ?? (license && licenseName(license)) ?? value;
  const selected = value && !isListed ? [{ group: 'Selected', items: [{ value, label: name ?? value }] }] : [];
  return (
    <Select
      size="xs"
      w={190}
      clearable
      searchable
      placeholder="Customer or key"
      aria-label="About"
      nothingFoundMessage={asked.length > 1 && !found.isFetching ? 'Nothing found' : 'Type a name or key'}
      filter={({ options }) => options}
      data={[...selected, ...options].filter(({ items }) => items.length > 0)}
      renderOption={customerOption}
      onSearchChange={setSearch}
      value={value ?? null}
      onChange={(about) => onChange(about ?? undefined)}
    />
  );
}
