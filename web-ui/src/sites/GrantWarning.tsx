import { Box } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { queries } from '../api/queries';
import { grantQuery } from '../api/sites';
import { withReadableTimes } from '../format/time';
import { Callout } from '../ui/Callout';

/** Warns of the end of a site's grant. */
export function GrantWarning() {
  const isSite = useQuery(queries.cluster).data?.site === true;
  const warning = useQuery({ ...grantQuery, enabled: isSite }).data?.warning;
  return warning ? (
    <Box mb="md">
      <Callout tone="warn">{withReadableTimes(warning)}</Callout>
    </Box>
  ) : null;
}
