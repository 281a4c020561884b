// The plans and states in a file that usher does not know, and what each one means.
import { NativeSelect } from '@mantine/core';
import type { Choices, Preview } from '../../api/importTable';
import { Panel } from '../../ui/PageLayout';
import { usePlans } from './usePlans';

const LEFT_OUT = ' ';

const STATES = ['active', 'expired', 'cancelled', 'suspended'];

export function Values(props: { preview: Preview; choices: Choices; onChoose: (choices: Choices) => void }) {
  const { preview, onChoose } = props;
  const plans = usePlans().map(({ handle, name }) => ({ value: handle, label: name }));
  const chosen = props.choices.values ?? [];
  const unknown = preview.problems.flatMap(({ column, value }) =>
    column && value ? [{ heading: column, value }] : [],
  );
  const name = ({ heading, value }: { heading: string; value: string }) => `${heading}: ${value}`.toLowerCase();
  const cells = [...new Map([...unknown, ...chosen].map((cell) => [name(cell), cell])).entries()].sort();
  if (cells.length === 0) return null;

  const meanings = (heading: string) => {
    const field = preview.columns.find((column) => column.heading === heading)?.field;
    const words = field === 'status' ? STATES : field === 'blocked' ? ['yes', 'no'] : undefined;
    return words?.map((word) => ({ value: word, label: word })) ?? plans;
  };
  return (
    <Panel title="Values">
      <div className="import-options">
        {cells.map(([key, { heading, value }]) => {
          const own = chosen.find((choice) => name(choice) === key);
          const others = chosen.filter((choice) => choice !== own);
          return (
            <NativeSelect
              key={key}
              label={`“${value}” in ${heading} means`}
              data={[
                { value: '', label: 'Choose …' },
                ...meanings(heading),
                { value: LEFT_OUT, label: 'Leave these rows out' },
              ]}
              value={own ? (own.means ?? LEFT_OUT) : ''}
              error={!own}
              onChange={({ currentTarget: { value: means } }) =>
                onChoose({
                  values: means ? [...others, { heading, value, means: means === LEFT_OUT ? null : means }] : others,
                })
              }
            />
          );
        })}
      </div>
    </Panel>
  );
}
