import type { ReactNode } from 'react';

/** The server's messages have commands in backticks. */
export const withCode = (text: string) =>
  // biome-ignore lint/suspicious/noArrayIndexKey: the parts of a text have nothing but their place
  text.split(/`([^`]+)`/).map((part, place) => (place % 2 ? <code key={place}>{part}</code> : part));

/** A highlighted note. With `alert`, screen readers announce it. */
export function Callout(props: { tone?: 'warn' | 'bad'; title?: string; alert?: boolean; children: ReactNode }) {
  return (
    <div className="note" data-tone={props.tone} role={props.alert ? 'alert' : undefined}>
      {props.title && <b>{withCode(props.title)}</b>}
      {typeof props.children === 'string' ? <div>{withCode(props.children)}</div> : props.children}
    </div>
  );
}
