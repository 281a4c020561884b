// Names the API tokens that stop when a person loses access.
import { useQuery } from '@tanstack/react-query';
import { type Person, queries } from '../api/queries';
import { type Role, usePermissions } from '../auth/login';
import { isMemberRole } from '../format/person';
import { Callout } from '../ui/Callout';
import { RelativeTime } from '../ui/Time';

/** Asks the server which tokens stop if the person is left with `role`. No role means that nothing is left. */
export function useStoppingTokens(person: Person, losesAccess: boolean, role?: Role) {
  const enabled = usePermissions().administer && losesAccess && !isMemberRole(person.role);
  const { data, isFetching, isError } = useQuery({ ...queries.stoppingTokens(person.id, role), enabled });
  return { tokens: (enabled && data?.items) || [], isLoading: enabled && isFetching, isError: enabled && isError };
}

export function StoppingTokens({ tokens, isError }: ReturnType<typeof useStoppingTokens>) {
  if (isError) {
    return (
      <Callout tone="warn" title="Their API tokens could not be listed">
        Tokens that they created may stop working. Check the page API tokens first.
      </Callout>
    );
  }
  if (tokens.length === 0) return null;
  return (
    <Callout tone="warn" title="These API tokens stop working">
      {tokens.map(({ id, name, scope, used_at }) => (
        <div key={id}>
          <b>{name}</b> ({scope}), {used_at ? 'last used ' : 'never used'}
          {used_at && <RelativeTime time={used_at} />}
        </div>
      ))}
      If a program needs one, an owner who stays must create a new token for it first.
    </Callout>
  );
}
