/** A text with its line breaks, such as a mail or a payload. */
export function PlainText({ title, children }: { title?: string; children: string }) {
  return (
    <div className="plain-text">
      {title && <b>{title}</b>}
      {children}
    </div>
  );
}
