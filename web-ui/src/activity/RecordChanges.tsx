import type { Record } from '../api/queries';
import { changeTexts } from '../format/changes';
import { WithPlanName } from '../ui/WithPlanName';
import './activity.css';

/** The fields that an edit changed, with the values before and after. */
export function RecordChanges({ record }: { record: Record }) {
  const changes = changeTexts(record);
  if (changes.length === 0) return null;
  return (
    <ul className="record-changes">
      {changes.map(({ name, before, after }) => (
        <li key={name}>
          <span className="dim">{name}</span>{' '}
          {before !== undefined && (
            <>
              <del>
                <WithPlanName text={before} />
              </del>{' '}
              <span aria-hidden>→</span>{' '}
            </>
          )}
          <ins>
            <WithPlanName text={after} />
          </ins>
        </li>
      ))}
    </ul>
  );
}
