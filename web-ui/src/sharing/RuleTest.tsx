// Shows which rules a request would match.
import { Button, List, SimpleGrid, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { type Rules, sharing } from '../api/sharing';
import { effectText } from '../format/rules';
import { countsProblem, countsText, parseCounts } from '../format/units';
import { Callout } from '../ui/Callout';
import { QueryResult } from '../ui/QueryResult';

const INPUTS = {
  use: 'Use',
  system_user: 'System user',
  host: 'Host',
  project: 'Project',
  user: 'Signed-in user',
  groups: "Groups in the user's token",
  address: 'IP address',
};

type Values = { [name in keyof typeof INPUTS]: string };

function toRequest({ use, groups, ...facts }: Values): Schemas['RuleTestRequest'] {
  const names = groups.split(',').filter((name) => name.trim());
  return {
    ...Object.fromEntries(Object.entries(facts).filter(([, value]) => value.trim())),
    use: parseCounts(use) ?? {},
    ...(names.length > 0 && { groups: names.map((name) => name.trim()) }),
  };
}

export function RuleTest({ license, rules }: { license: License; rules: Rules }) {
  const form = useForm<Values>({
    initialValues: { use: '', system_user: '', host: '', project: '', user: '', groups: '', address: '' },
    validate: { use: countsProblem },
  });
  const [request, setRequest] = useState<Schemas['RuleTestRequest']>();
  const query = useQuery({ ...sharing.test(license.id, request ?? {}, rules.version), enabled: request !== undefined });
  const client = useQueryClient();
  const submit = async (values: Values) => {
    // The result names rules by their places, and another person may have changed them.
    await client.invalidateQueries(sharing.rules(license.id));
    setRequest(toRequest(values));
  };
  const [unit] = Object.keys(license.units ?? {});
  return (
    <form className="inside rule-test" aria-label="Try a request" onSubmit={form.onSubmit(submit)}>
      <b>Try a request</b>
      <SimpleGrid cols={{ base: 1, xs: 2, md: 4 }} spacing="xs" style={{ alignItems: 'end' }}>
        {Object.entries(INPUTS)
          .filter(([name]) => name !== 'use' || unit)
          .map(([name, label]) => (
            <TextInput
              key={name}
              size="xs"
              label={label}
              placeholder={name === 'use' ? `${unit}=1` : 'Not stated'}
              {...form.getInputProps(name)}
            />
          ))}
        <Button type="submit" variant="default" size="xs">
          Show its rules
        </Button>
      </SimpleGrid>
      <div role="status">
        {request && <QueryResult query={query}>{(result) => <Result result={result} rules={rules} />}</QueryResult>}
      </div>
    </form>
  );
}

function Result({ result, rules }: { result: Schemas['RuleTestResult']; rules: Rules }) {
  const { allowed, problem, priority, units, met } = result;
  const title = `The rules allow it: it needs ${countsText(units) || 'a seat'}, and has priority ${priority}`;
  return (
    <Callout tone={allowed ? undefined : 'bad'} title={allowed ? title : `Refused: ${problem}`}>
      {met.length === 0 && 'It meets no rule.'}
      <List size="sm">
        {met.map(({ rule: position, by_missing_fact }) => {
          const rule = rules.rules[position - 1];
          return (
            <List.Item key={position}>
              Rule {position}: {rule && effectText(rule)}
              {by_missing_fact && ', because the request does not state a fact that the rule asks for'}
            </List.Item>
          );
        })}
      </List>
      {allowed && 'This test ignores what is in use. The request can still be refused, or have to wait.'}
    </Callout>
  );
}
