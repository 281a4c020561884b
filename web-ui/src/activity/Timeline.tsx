import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { queries } from '../api/queries';
import { tokenName } from '../format/apiToken';
import { inUseText, recordCause, recordReason, recordText, recordTone } from '../format/audit';
import { Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { RelativeTime } from '../ui/Time';
import { RecordChanges } from './RecordChanges';

const COUNT = 10;

/** The latest records about a license or a customer. */
export function Timeline({ about, title = 'Timeline' }: { about: string; title?: string }) {
  const audit = useQuery(queries.latestRecords({ about }, COUNT));
  return (
    <Panel
      title={title}
      actions={
        <Link to="/activity" search={{ about }} className="more">
          All activity
        </Link>
      }
    >
      <QueryResult query={audit}>
        {({ items: shown, next_before }) => (
          <>
            {shown.length === 0 && (
              <EmptyState title={next_before == null ? 'No activity yet' : 'No recent activity'} />
            )}
            <ol className="timeline">
              {shown.map((record) => (
                <li key={record.index} data-tone={recordTone(record)}>
                  {recordText(record)}
                  {(record.reason ?? record.code) && (
                    <span className="dim">: {record.title ?? recordReason(record) ?? recordCause(record)}</span>
                  )}
                  <RecordChanges record={record} />
                  <div className="dim">
                    {record.actor_name && `${tokenName(record.actor_name)}, `}
                    {record.host && `${record.host}, `}
                    <RelativeTime time={record.at} />
                    {record.in_use != null && `, ${inUseText(record)}`}
                  </div>
                </li>
              ))}
            </ol>
          </>
        )}
      </QueryResult>
    </Panel>
  );
}
