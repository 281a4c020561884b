// The date inputs. Each names the time zone in which its day begins and ends.
import { TextInput, type TextInputProps } from '@mantine/core';
import { type ChangeEvent, type SyntheticEvent, useState } from 'react';
import { vendorZone } from '../format/timeZone';

/** Reports only a complete date, or an empty input. `FormDialog` does not submit while a date is incomplete. */
export function DayInput({ value, onChange, ...input }: TextInputProps) {
  // The input keeps what is typed, because a new `value` would make the browser forget the digits so far.
  const [typed, setTyped] = useState<string>();
  const [isIncomplete, setIncomplete] = useState(false);
  const read = (event: SyntheticEvent<HTMLInputElement>) => {
    const { value: day, validity } = event.currentTarget;
    setTyped(day);
    if (validity.valid && (event.type === 'change' || day !== value))
      onChange?.(event as ChangeEvent<HTMLInputElement>);
  };
  return (
    <TextInput
      {...input}
      type="date"
      // A year that is being typed is below 1000.
      min="1970-01-01"
      max="9999-12-31"
      value={typed ?? value}
      error={input.error || isIncomplete}
      onChange={read}
      // Deleting the last part of an incomplete date causes no change event.
      onKeyUp={(event) => typed === '' && read(event)}
      onBlur={({ currentTarget: { validity } }) => {
        setIncomplete(!validity.valid);
        if (validity.valid) setTyped(undefined);
      }}
    />
  );
}

/** An input for a last day, which by default ends in the vendor's time zone. */
export function LastDayInput(props: TextInputProps & { description?: string; zone?: string }) {
  const { description = '', zone = vendorZone(), ...input } = props;
  return <DayInput label="Last day" description={`${description} Time zone: ${zone}.`} {...input} />;
}
