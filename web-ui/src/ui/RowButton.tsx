import { Button } from '@mantine/core';

/** An action in a table. `of` names the row for screen readers. */
export function RowButton(props: { of: string; onClick: () => void; children: string }) {
  return (
    <Button variant="default" size="compact-xs" aria-label={`${props.children} ${props.of}`} onClick={props.onClick}>
      {props.children}
    </Button>
  );
}
