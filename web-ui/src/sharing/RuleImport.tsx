// Reads an options file of FlexNet or RLM, shows what becomes of it, and replaces the rules.
import { Button, Checkbox, FileButton, Group, Select, Text } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body, type Problem, type Schemas } from '../api/client';
import type { Rules } from '../api/sharing';
import { quantity } from '../format/refusal';
import { effectText, matchLines, seatRulesText } from '../format/rules';
import { readText } from '../format/textFile';
import { EncodingSelect } from '../ui/EncodingSelect';
import { FormDialog } from '../ui/FormDialog';
import { RulesPreview } from './RulesPreview';
import { useRulesDialog } from './useSaveRules';

/** A larger file is truncated to this size, which is enough for the server to report its size limit. */
const BYTES_MAX = 530_000;
/** No feature has this name, because the server sends names in lower case. */
const NONE = 'NONE';
const RESULTS = { left_out: 'is left out', differs: 'may decide differently', not_needed: 'needs no rule' };

type Choices = { file: File; encoding?: string; seats_feature?: string };

/** Settings that the file does not have are left out, and so stay as they are. */
const changeOf = ({ groups, rules, idle_seconds, never_pause, self_borrow }: Schemas['TranslatedRules']) => ({
  groups,
  rules,
  combine: true,
  ...(idle_seconds != null && { idle_seconds, never_pause: Boolean(never_pause) }),
  ...(self_borrow != null && { self_borrow }),
});

export function RuleImport({ license, rules, onClose }: { license: string; rules: Rules; onClose: () => void }) {
  const { base, save, dialog } = useRulesDialog(license, rules, onClose);
  const [isPartial, setPartial] = useState(false);
  const [problem, setProblem] = useState<string>();
  const [features, setFeatures] = useState<string[]>([]);
  // The result is `null` if the file is not text in the chosen encoding.
  const read = useMutation<Schemas['TranslatedRules'] | null, Problem, Choices>({
    mutationFn: async ({ file, encoding, seats_feature }) => {
      const text = await readText(file, BYTES_MAX, encoding);
      if (text === undefined) return null;
      const request = { params: { path: { id: license } }, body: { file: text, seats_feature } };
      return body(api.POST('/api/v1/licenses/{id}/rules/translate', request));
    },
    onSuccess: (made) => setFeatures(made?.features ?? []),
    onMutate: ({ seats_feature }) => {
      if (seats_feature === undefined) setFeatures([]);
      setPartial(false);
      setProblem(undefined);
    },
  });
  const made = read.data;
  const { file, encoding, seats_feature: chosen } = read.variables ?? {};
  const isOpen = features.length > 0 && chosen === undefined;
  const submit = () => {
    if (made === null) return setProblem('Choose the encoding of the file.');
    if (!made) return setProblem('Choose a file first.');
    if (isOpen) return setProblem('Choose the feature that stands for the seats.');
    if (made.left_out > 0 && !isPartial) return setProblem('Correct the file, or accept that lines are left out.');
    save.mutate(changeOf(made));
  };
  return (
    <FormDialog
      {...dialog}
      title="Import an options file"
      submit="Replace the rules"
      busy={save.isPending || read.isPending}
      error={read.error ?? save.error}
      onSubmit={submit}
    >
      <Group gap="xs">
        <FileButton onChange={(file) => file && read.mutate({ file })}>
          {(props) => (
            <Button {...props} variant="default" data-autofocus>
              Choose a file
            </Button>
          )}
        </FileButton>
        <Text size="sm" c="dimmed">
          {file?.name ?? 'Of FlexNet or RLM'}
        </Text>
      </Group>
      {file && (made === null || encoding) && (
        <EncodingSelect
          value={encoding ?? ''}
          error={made === null && 'The file is not saved as UTF-8. Choose its encoding, or save it as UTF-8.'}
          onChange={(event) => read.mutate({ file, encoding: event.currentTarget.value })}
        />
      )}
      {file && features.length > 0 && (
        <Select
          label="Which feature stands for the seats?"
          description="Its lines apply to the whole product. Lines about other features, such as add-ons, are left out."
          allowDeselect={false}
          data={[...features, { value: NONE, label: 'None of them' }]}
          value={chosen === '' ? NONE : (chosen ?? null)}
          onChange={(name) => name && read.mutate({ file, encoding, seats_feature: name === NONE ? '' : name })}
        />
      )}
      {made && !isOpen && (
        <>
          {made.notes.map(({ line, text, result, reason }) => (
            <Text key={line} size="sm" style={{ overflowWrap: 'anywhere' }}>
              <b>
                Line {line} {RESULTS[result]}:
              </b>{' '}
              {reason}. <span className="mono dim">{text}</span>
            </Text>
          ))}
          <details>
            <summary>
              {quantity(made.rules.length, 'rule')} and {quantity(made.groups.length, 'group')} replace{' '}
              {quantity(base.rules.length, 'rule')} and {quantity(base.groups.length, 'group')}
            </summary>
            <ol>
              {made.rules.map((rule) => (
                <li key={JSON.stringify(rule)}>
                  {effectText(rule)}: {rule.match ? matchLines(rule.match).join('; ') : 'everyone'}
                </li>
              ))}
            </ol>
          </details>
          <Text size="sm">{seatRulesText(changeOf(made))}</Text>
          <RulesPreview license={license} base={base} change={changeOf(made)} />
          {made.left_out > 0 && (
            <Checkbox
              label={`Leave out ${quantity(made.left_out, 'line')}`}
              checked={isPartial}
              onChange={(event) => setPartial(event.currentTarget.checked)}
            />
          )}
        </>
      )}
      {problem && !isPartial && (
        <Text size="sm" role="alert">
          {problem}
        </Text>
      )}
    </FormDialog>
  );
}
