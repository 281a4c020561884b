// The layout of pages that need no login.
import { Anchor, Stack, Text } from '@mantine/core';
import { useDocumentTitle } from '@mantine/hooks';
import { type FormEvent, type ReactNode, useState } from 'react';
import { type Problem, readProblem, UNREACHABLE } from '../api/client';
import { supportLink, useBranding } from './branding';
import { VendorLinks, VendorLogo } from './VendorBrand';

export function SignedOutLayout({
  title,
  children,
}: {
  title: string | ((vendor: string) => string);
  children: ReactNode;
}) {
  const { name, support } = useBranding();
  useDocumentTitle(name);
  return (
    <div className="signed-out">
      <main>
        <Stack align="center" gap={6} mb="lg">
          <VendorLogo size={40} />
          <h1 className="signed-out-title">{typeof title === 'string' ? title : title(name)}</h1>
        </Stack>
        {children}
        {support && (
          <Text ta="center" size="sm" mt="md" c="dimmed">
            Help:{' '}
            <Anchor href={supportLink(support)} size="sm" c="dimmed" td="underline">
              {support}
            </Anchor>
          </Text>
        )}
        <VendorLinks />
      </main>
    </div>
  );
}

/** Submits a form and keeps its state and error. */
export function useSignedOutForm(send: () => Promise<Response | null>) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<Problem | null>(null);
  const submit = async (event: FormEvent) => {
    event.preventDefault();
    setBusy(true);
    try {
      const refused = await send();
      setError(refused ? readProblem(await refused.json().catch(() => null), refused.status) : null);
    } catch {
      setError(UNREACHABLE);
    }
    setBusy(false);
  };
  return { busy, error, submit };
}
