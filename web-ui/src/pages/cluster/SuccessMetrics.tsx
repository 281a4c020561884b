import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { queries } from '../../api/queries';
import { successMetrics } from '../../format/successMetrics';
import { Panel } from '../../ui/PageLayout';
import { Status } from '../../ui/Status';

export function SuccessMetrics() {
  const { data } = useQuery(queries.serviceLevels);
  if (!data) return null;
  return (
    <Panel title="Success metrics, last hour">
      <div className="figures">
        {successMetrics(data).map(({ name, target, measured }) => (
          <section key={name} aria-label={name}>
            <div className="dim">{name}</div>
            <div className="statistic">{measured?.text ?? '–'}</div>
            <Text size="xs" c="dimmed" component="div">
              {measured ? (
                <Status tone={measured.met ? 'good' : 'warn'}>
                  Target {measured.met ? 'met' : 'missed'}: {target}
                </Status>
              ) : (
                `No calls. Target: ${target}`
              )}
            </Text>
          </section>
        ))}
      </div>
      {data.nodes_missing.length > 0 && (
        <Text size="xs" c="dimmed" mt="sm">
          The calls of {data.nodes_missing.join(', ')} are not included.
        </Text>
      )}
    </Panel>
  );
}
