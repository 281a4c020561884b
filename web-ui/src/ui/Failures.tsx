import type { ReactNode } from 'react';
import type { Outcome } from '../api/useBulk';
import { Callout } from './Callout';

/** The addresses for which a change failed, out of `count`. */
export function Failures(props: { failed: Outcome<string>[]; count: number; verb: string; children?: ReactNode }) {
  const { failed, count } = props;
  return (
    <Callout tone="warn" title={`${count - failed.length} of ${count} ${props.verb}`} alert>
      <ul>
        {failed.map(({ item, error }) => (
          <li key={item}>
            <b>{item}</b>: {error?.message}
          </li>
        ))}
      </ul>
      {props.children}
    </Callout>
  );
}
