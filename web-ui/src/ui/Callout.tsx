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

/** A note with a list of sentences, or nothing if there are none. */
export function SentenceList({ sentences, ...callout }: { tone?: 'warn'; title?: string; sentences: string[] }) {
  if (sentences.length < 2) return sentences[0] ? <Callout {...callout}>{sentences[0]}</Callout> : null;
  return (
    <Callout {...callout}>
      <ul>
        {[...new Set(sentences)].map((sentence) => (
          <li key={sentence}>{withCode(sentence)}</li>
        ))}
      </ul>
    </Callout>
  );
}

/** A note for each warning. */
export function Warnings({ title, warnings = [] }: { title?: string; warnings?: string[] }) {
  return warnings.map((warning) => (
    <Callout key={warning} tone="warn" title={title}>
      {warning}
    </Callout>
  ));
}
