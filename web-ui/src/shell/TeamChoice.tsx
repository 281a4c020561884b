// Shown at the first sign-in with a provider, if a customer who may be a stranger has invited the address.
import { Anchor, Divider, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import { BASE_PATH } from '../basePath';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { SignedOutLayout } from './SignedOutLayout';
import { ProviderButtons, signInProviders } from './SignInProviders';

export const TEAM_WARNING = "The team's admins control your account and everything that you buy with it.";

export function TeamChoice() {
  const all = useQuery(signInProviders);
  const ways = useQuery(billing.signUp).data;
  return (
    <SignedOutLayout title="Your address was added to a team">
      <Panel>
        <Stack gap="sm">
          <Text size="sm">Join only if you expected an invitation. {TEAM_WARNING}</Text>
          <QueryResult query={all}>
            {({ items }) => <ProviderButtons providers={items} action="Join the team" returnTo="/?join_team" />}
          </QueryResult>
          <Divider label="or" />
          <Text size="sm">Leave the team and create your own account.</Text>
          {ways?.providers.length ? (
            <ProviderButtons providers={ways.providers} action="Leave and sign up" returnTo="/buy?leave_team" />
          ) : (
            <Anchor href={`${BASE_PATH}/buy`} size="sm">
              Choose a plan and sign up
            </Anchor>
          )}
        </Stack>
      </Panel>
      <Anchor href={`${BASE_PATH}/`} display="block" ta="center" size="sm" mt="md">
        Back to sign-in
      </Anchor>
    </SignedOutLayout>
  );
}
