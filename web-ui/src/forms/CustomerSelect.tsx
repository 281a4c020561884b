// Selects a customer by typing a part of its name.
import { Select } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { queries } from '../api/queries';

export function CustomerSelect(props: {
  value: string;
  error: React.ReactNode;
  disabled?: boolean;
  onChange: (customer: string) => void;
}) {
  const [search, setSearch] = useState('');
  const [asked] = useDebouncedValue(search, 200);
  const customers = useInfiniteQuery(queries.customers(asked));
  const chosen = useQuery({ ...queries.customer(props.value), enabled: props.value !== '' }).data;
  const found = customers.data?.pages.flatMap(({ items }) => items) ?? [];
  // Keep the selected customer among the options, so that its name stays visible.
  const known = chosen && !found.some(({ id }) => id === chosen.id) ? [chosen, ...found] : found;
  return (
    <Select
      label="Customer"
      placeholder="Search by name, e-mail or reference"
      searchable
      nothingFoundMessage="No customer found. Create it under Customers first."
      onSearchChange={setSearch}
      filter={({ options }) => options}
      data={known.map(({ id, name, reference }) => ({ value: id, label: reference ? `${name} (${reference})` : name }))}
      disabled={props.disabled}
      value={props.value || null}
      error={props.error}
      onChange={(value) => props.onChange(value ?? '')}
    />
  );
}
