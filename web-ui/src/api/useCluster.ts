import { useQuery } from '@tanstack/react-query';
import { Problem, UNREACHABLE } from './client';
import { queries } from './queries';

/** The cluster's state. While the page's own node does not respond, it is unknown, and `last` is what was seen before. */
export function useCluster() {
  const query = useQuery(queries.cluster);
  // A proxy answers for a node that is down.
  const isSilent = query.error === UNREACHABLE || (query.error instanceof Problem && query.error.status >= 500);
  return { ...query, data: isSilent ? undefined : query.data, last: query.data, isSilent };
}
