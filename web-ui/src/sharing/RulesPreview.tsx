// Shows what a change of the rules would drop, and whom it would newly deny or admit.
import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api, body } from '../api/client';
import type { Rules } from '../api/sharing';
import { Callout, withCode } from '../ui/Callout';

type Change = Partial<Pick<Rules, 'groups' | 'rules' | 'combine'>>;

/** With `isNamed`, the dialog itself says what is dropped. Invalid rules show nothing here: saving reports them. */
export function RulesPreview(props: { license: string; base: Rules; change: Change; isNamed?: boolean }) {
  const { license: id, base, change } = props;
  const [text] = useDebouncedValue(JSON.stringify({ groups: base.groups, rules: base.rules, ...change }), 300);
  const { data } = useQuery({
    queryKey: ['rules-preview', id, text],
    queryFn: () =>
      body(api.POST('/api/v1/licenses/{id}/rules/preview', { params: { path: { id } }, body: JSON.parse(text) })),
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
  });
  if (!data) return null;
  const dropped = props.isNamed ? [] : data.dropped;
  const warnings = data.warnings.filter(({ problem }) => !base.warnings?.some((old) => old.problem === problem));
  const lines = [...dropped, ...data.admitted, ...data.denied, ...warnings.map(({ problem }) => `${problem}.`)];
  if (lines.length === 0) return null;
  return (
    <Callout tone={lines.length > data.admitted.length ? 'warn' : undefined} title="What follows">
      {[...new Set(lines)].map((line) => (
        <div key={line} style={{ overflowWrap: 'anywhere' }}>
          {withCode(line)}
        </div>
      ))}
    </Callout>
  );
}
