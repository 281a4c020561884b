import { Button } from '@mantine/core';
import { notifications } from '@mantine/notifications';
import { useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { downloadStatistic, type Statistic, type StatisticParameters } from '../api/analytics';
import { queries } from '../api/queries';

type Format = 'csv' | 'json';

/** The title of a license's statistic, with its download buttons. */
export function StatisticHead(props: {
  title: string;
  about?: ReactNode;
  license: string;
  statistic: Statistic;
  asked: StatisticParameters;
}) {
  const client = useQueryClient();
  const save = async (format: Format) =>
    downloadStatistic(await client.fetchQuery(queries.license(props.license)), props.statistic, props.asked, format);
  return <DownloadHead title={props.title} about={props.about} save={save} />;
}

/** A title with a download button for each format. */
export function DownloadHead(props: { title: string; about?: ReactNode; save: (format: Format) => Promise<void> }) {
  const download = (format: Format) =>
    props
      .save(format)
      .catch((error: Error) =>
        notifications.show({ color: 'red', title: 'The download failed', message: error.message }),
      );
  return (
    <div className="statistic-head">
      <div>
        <h2 className="statistic-title">{props.title}</h2>
        {props.about && <div className="dim small">{props.about}</div>}
      </div>
      <span>
        {(['csv', 'json'] as const).map((format) => (
          <Button
            key={format}
            variant="subtle"
            color="gray"
            size="compact-xs"
            aria-label={`${props.title} as ${format.toUpperCase()}`}
            onClick={() => download(format)}
          >
            {format.toUpperCase()}
          </Button>
        ))}
      </span>
    </div>
  );
}
