// The key of a trial, which ships in the application.
import { Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { KeyBox } from '../activation/GetStarted';
import { type License, queries } from '../api/queries';
import { Panel } from '../ui/PageLayout';

/** The key of a license, if it is a trial whose key can be shown again. */
export function useTrialKey({ id, trial }: License) {
  const plans = useQuery({ ...queries.allPlans, enabled: trial === true }).data?.items;
  return plans?.find(({ trial_license }) => trial_license === id)?.trial_key;
}

export function TrialKey({ product, value }: { product: string; value: string }) {
  return (
    <Panel title="Trial key">
      <Stack gap="sm">
        <KeyBox value={value} />
        <Text size="sm">
          This key is public. The{' '}
          <Link to="/products/$id/integrate" params={{ id: product }}>
            product file
          </Link>{' '}
          has it, and each computer gets one trial with it.
        </Text>
      </Stack>
    </Panel>
  );
}
