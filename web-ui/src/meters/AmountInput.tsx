import { NumberInput, type NumberInputProps } from '@mantine/core';

/** An amount of a meter. The value of a very long one is a string. */
export function AmountInput(props: NumberInputProps) {
  return <NumberInput allowDecimal={false} thousandSeparator="," hideControls {...props} />;
}
