// Selects a customer by typing a part of its name, or creates one from a typed address.
import { type ComboboxItem, Select } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../api/client';
import { type Customer, queries } from '../api/queries';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { Namesake } from '../ui/CustomerName';

const NEW = 'new';

export function customerLabel({ name, reference, email }: Customer) {
  const mark = reference ?? email;
  return mark && mark !== name ? `${name} (${mark})` : name;
}

export const customerOption = ({ option: { value, label } }: { option: ComboboxItem }) => (
  <div>
    {label}
    {value.startsWith('cus_') && <Namesake id={value} name={label} />}
  </div>
);

interface Props {
  value?: string;
  error?: React.ReactNode;
  disabled?: boolean;
  onChange: (customer: string) => void;
}

export function CustomerSelect({ value = '', ...props }: Props) {
  const [search, setSearch] = useState('');
  const [asked] = useDebouncedValue(search, 200);
  const customers = useInfiniteQuery(queries.customers(asked));
  const chosen = useQuery({ ...queries.customer(value), enabled: value !== '' }).data;
  const found = customers.data?.pages.flatMap(({ items }) => items) ?? [];
  // Keep the selected customer among the options, so that its name stays visible.
  const known = chosen && !found.some(({ id }) => id === chosen.id) ? [chosen, ...found] : found;
  const create = useSave({
    send: (email: string, header) =>
      api.POST('/api/v1/customers', { params: { header }, body: { name: email, email } }),
    successMessage: ({ name }) => `The customer ${name} was created.`,
    onDone: ({ id }) => props.onChange(id),
  });
  const address = asked.trim();
  const isUnknown = customers.isSuccess && !customers.isFetching && found.length === 0 && asked === search;
  const mayCreate = usePermissions().sell && isUnknown && /^[^\s@]+@[^\s@]+\.[^\s@]+$/.test(address);
  const options = known.map((customer) => ({ value: customer.id, label: customerLabel(customer) }));
  return (
    <Select
      label="Customer"
      placeholder="Search by name, e-mail or reference"
      searchable
      nothingFoundMessage="No customer found. Type an e-mail address to create one."
      onSearchChange={setSearch}
      filter={({ options }) => options}
      data={mayCreate ? [...options, { value: NEW, label: `Create the customer ${address}` }] : options}
      renderOption={customerOption}
      disabled={props.disabled}
      value={value || null}
      error={create.error?.message ?? props.error}
      onChange={(id) => (id === NEW ? create.mutate(address) : props.onChange(id ?? ''))}
    />
  );
}
