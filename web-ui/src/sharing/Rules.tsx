// The rules and groups of a license, which its admin edits.
import { ActionIcon, Button, Group, Text } from '@mantine/core';
import { IconArrowDown, IconArrowUp } from '@tabler/icons-react';
import { useQuery } from '@tanstack/react-query';
import type { License } from '../api/queries';
import { type Rule, type RuleGroup, type RuleMatch, type Rules as Saved, sharing } from '../api/sharing';
import { usePermissions } from '../auth/login';
import { effectText, matchLines, moved, seatRulesText } from '../format/rules';
import { durationText } from '../format/time';
import { withCode } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { FormDialog } from '../ui/FormDialog';
import { Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { type Column, Table } from '../ui/Table';
import { useDialog } from '../ui/useDialog';
import { RuleForm } from './RuleForm';
import { RuleImport } from './RuleImport';
import { RulesPreview } from './RulesPreview';
import { RuleTest } from './RuleTest';
import { GroupForm, SettingsForm } from './ruleSettings';
import { useRulesDialog, useSaveRules } from './useSaveRules';

type List = 'rule' | 'group';
type Dialog = 'patience' | 'import-rules' | `${List}:${number | 'new'}` | `${`remove-${List}` | 'swap-rule'}:${number}`;
type Placed<Row> = Row & { place: number };

const placed = <Row,>(rows: Row[]) => rows.map((row, place) => ({ ...row, place }));

const lines = (match: RuleMatch | null | undefined, otherwise: string) =>
  match ? (
    <div>
      {matchLines(match).map((line) => (
        <div key={line}>{line}</div>
      ))}
    </div>
  ) : (
    otherwise
  );

const RULES: Column<Placed<Rule>>[] = [
  { label: 'Rule', cell: ({ place }) => place + 1 },
  { label: 'Effect', wrap: true, cell: (rule) => <b>{effectText(rule)}</b> },
  { label: 'For', wrap: true, cell: ({ match }) => lines(match, 'Everyone') },
];

const GROUPS: Column<Placed<RuleGroup>>[] = [
  { label: 'Group', wrap: true, cell: ({ name }) => <b>{name}</b> },
  { label: 'Members', wrap: true, cell: ({ members }) => lines(members, 'From the identity provider') },
];

export function Rules({ license }: { license: License }) {
  const query = useQuery(sharing.rules(license.id));
  const { open } = useDialog<Dialog>();
  const mayEdit = usePermissions().assign && license.status !== 'revoked';
  const actions = {
    'import-rules': 'Import',
    patience: 'Settings',
    'group:new': 'Add a group',
    'rule:new': 'Add a rule',
  };
  return (
    <Panel
      title="Rules"
      flush
      actions={
        mayEdit &&
        Object.entries(actions).map(([dialog, text]) => (
          <Button key={dialog} variant="default" size="xs" onClick={() => open(dialog as Dialog)}>
            {text}
          </Button>
        ))
      }
    >
      <QueryResult query={query}>
        {(rules) => (
          <>
            <Lists license={license} rules={rules} mayEdit={mayEdit} />
            {mayEdit && <Dialogs license={license} rules={rules} />}
          </>
        )}
      </QueryResult>
    </Panel>
  );
}

function Lists({ license, rules, mayEdit }: { license: License; rules: Saved; mayEdit: boolean }) {
  const { open } = useDialog<Dialog>();
  const mayTest = usePermissions().support;
  const save = useSaveRules(license.id, rules);
  const move = (from: number, to: number) => {
    // Only the order of an allow and a deny rule decides who may run.
    const effects = [from, to].map((place) => rules.rules[place]?.effect);
    if (effects.includes('allow') && effects.includes('deny')) open(`swap-rule:${Math.min(from, to)}`);
    else save.mutate({ rules: moved(rules.rules, from, to) });
  };
  const arrow = (from: number, to: number) => (
    <ActionIcon
      variant="default"
      size="sm"
      aria-label={`Move rule ${from + 1} ${to < from ? 'up' : 'down'}`}
      disabled={!rules.rules[to] || save.isPending}
      onClick={() => move(from, to)}
    >
      {to < from ? <IconArrowUp size={14} /> : <IconArrowDown size={14} />}
    </ActionIcon>
  );
  const actions = (list: List): Column<{ place: number }>[] => {
    const cell = ({ place }: { place: number }) => {
      const name = list === 'rule' ? `rule ${place + 1}` : `group ${rules.groups[place]?.name}`;
      return (
        <Group gap={4} justify="flex-end" wrap="nowrap">
          {list === 'rule' && arrow(place, place - 1)}
          {list === 'rule' && arrow(place, place + 1)}
          <RowButton of={name} onClick={() => open(`${list}:${place}`)}>
            Edit
          </RowButton>
          <RowButton of={name} onClick={() => open(`remove-${list}:${place}`)}>
            Remove
          </RowButton>
        </Group>
      );
    };
    return mayEdit ? [{ label: '', align: 'right', cell }] : [];
  };
  const id = ({ place }: { place: number }) => place;
  return (
    <>
      {rules.rules.length > 0 ? (
        <Table<Placed<Rule>>
          label="Rules"
          rows={placed(rules.rules)}
          columns={[...RULES, ...actions('rule')]}
          id={id}
        />
      ) : (
        <EmptyState title="No rules">A rule reserves a share for a team, limits it, or lets it go first.</EmptyState>
      )}
      {rules.groups.length > 0 && (
        <Table<Placed<RuleGroup>>
          label="Groups"
          rows={placed(rules.groups)}
          columns={[...GROUPS, ...actions('group')]}
          id={id}
        />
      )}
      <div className="inside">
        {rules.warnings?.map(({ field, problem }) => (
          <Text key={field} size="sm" mb="xs">
            {withCode(problem)}.
          </Text>
        ))}
        {save.error && <ErrorMessage error={save.error} />}
        <Text size="xs" c="dimmed">
          {rules.combine
            ? 'Every matching maximum and reservation applies. Of other rules, the first match decides.'
            : 'For each unit and kind of effect, the first matching rule decides.'}{' '}
          In the queue, smaller requests{' '}
          {rules.patience_seconds > 0
            ? `may pass for ${durationText(rules.patience_seconds)}`
            : 'do not pass the first'}
          .{seatRulesText(rules)}
        </Text>
      </div>
      {mayTest && rules.rules.length > 0 && <RuleTest license={license} rules={rules} />}
    </>
  );
}

function Dialogs({ license, rules }: { license: License; rules: Saved }) {
  const { dialog, close } = useDialog<Dialog>();
  const [kind, which] = dialog?.split(':') ?? [];
  const { length } = kind?.endsWith('group') ? rules.groups : rules.rules;
  const place = Number(which);
  const props = { license: license.id, rules, onClose: close };
  if (kind === 'patience') return <SettingsForm {...props} />;
  if (kind === 'import-rules') return <RuleImport {...props} />;
  if (dialog === 'rule:new') return <RuleForm {...props} license={license} />;
  if (dialog === 'group:new') return <GroupForm {...props} />;
  // The URL can name a row that no longer exists.
  if (!(Number.isInteger(place) && place >= 0 && place < length)) return null;
  if (kind === 'rule') return <RuleForm {...props} license={license} place={place} />;
  if (kind === 'group') return <GroupForm {...props} place={place} />;
  if (kind === 'swap-rule') return <Swap {...props} place={place} />;
  if (kind === 'remove-rule') return <Remove {...props} list="rule" place={place} />;
  return kind === 'remove-group' && <Remove {...props} list="group" place={place} />;
}

function Swap(props: { license: string; rules: Saved; place: number; onClose: () => void }) {
  const { place, onClose } = props;
  const { base, save, dialog } = useRulesDialog(props.license, props.rules, onClose, ({ rules }) =>
    rules.slice(place, place + 2),
  );
  const change = { rules: moved(base.rules, place, place + 1) };
  return (
    <FormDialog
      {...dialog}
      title={`Swap rules ${place + 1} and ${place + 2}?`}
      submit="Swap"
      onSubmit={() => save.mutate(change)}
    >
      <Text size="sm">If both match a request, the first one decides.</Text>
      <RulesPreview license={props.license} base={base} change={change} />
    </FormDialog>
  );
}

function Remove(props: { license: string; rules: Saved; list: List; place: number; onClose: () => void }) {
  const { list, place, onClose } = props;
  const { base, save, dialog } = useRulesDialog(props.license, props.rules, onClose, (all) => all[`${list}s`][place]);
  const rule = list === 'rule' && base.rules[place];
  const change = rule ? { rules: base.rules.toSpliced(place, 1) } : { groups: base.groups.toSpliced(place, 1) };
  return (
    <FormDialog
      {...dialog}
      title={rule ? `Remove rule ${place + 1}?` : `Remove the group ${base.groups[place]?.name}?`}
      submit="Remove"
      danger
      onSubmit={() => save.mutate(change)}
    >
      <Text size="sm">{rule ? `${effectText(rule)}. Live sessions continue.` : 'No rule may name it.'}</Text>
      {rule && <RulesPreview license={props.license} base={base} change={change} />}
    </FormDialog>
  );
}
