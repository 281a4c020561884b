import { WithPlanName } from './WithPlanName';

export interface Difference {
  name: string;
  before: string;
  after: string;
}

/** Values before and after a change. */
export function DiffTable({ rows }: { rows: Difference[] }) {
  const cell = (text: string, Mark: 'del' | 'ins' | 'span') => (
    <td>
      <Mark>
        <WithPlanName text={text} />
      </Mark>
    </td>
  );
  return (
    <table className="diff">
      <thead>
        <tr>
          <th scope="col">Setting</th>
          <th scope="col">Now</th>
          <th scope="col">New</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ name, before, after }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {cell(before, before === after ? 'span' : 'del')}
            {cell(after, before === after ? 'span' : 'ins')}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
