import { Select } from '@mantine/core';

/** Chooses one state of a list, or all. */
export function StateFilter<State extends string>(props: {
  states: { [state in State]: unknown };
  value?: State;
  onChange: (state?: State) => void;
}) {
  const states = Object.keys(props.states) as State[];
  return (
    <Select
      aria-label="State"
      size="xs"
      data={[
        { value: 'all', label: 'All states' },
        ...states.map((value) => ({ value: `${value}`, label: value.replace('_', ' ') })),
      ]}
      value={`${props.value ?? 'all'}`}
      onChange={(chosen) => props.onChange(states.find((state) => state === chosen))}
    />
  );
}
