/** The lines of a bill; the last one is the sum. */
export function AmountList({ lines }: { lines: (readonly [name: string, amount: string])[] }) {
  return (
    <dl className="amounts">
      {lines.map(([name, amount]) => (
        <div key={name + amount}>
          <dt>{name}</dt>
          <dd>{amount}</dd>
        </div>
      ))}
    </dl>
  );
}
