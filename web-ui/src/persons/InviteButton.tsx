import { Button } from '@mantine/core';
import { useState } from 'react';
import type { Schemas } from '../api/client';
import { usePermissions } from '../auth/login';
import { useDialog } from '../ui/useDialog';
import { InvitationLinks } from './InvitationLinks';
import { InviteForm } from './InviteForm';

/** Invites people, into a customer's team if one is given. */
export function InviteButton({ customer, variant }: { customer?: string; variant?: 'default' }) {
  const { dialog, open, close } = useDialog<'invite'>();
  const [invited, setInvited] = useState<Schemas['PersonWithLink'][]>([]);
  if (!usePermissions().invite) return null;
  return (
    <>
      <Button variant={variant} onClick={() => open('invite')}>
        Invite people
      </Button>
      {dialog === 'invite' && <InviteForm customer={customer} onClose={close} onInvited={setInvited} />}
      <InvitationLinks invited={dialog === 'invite' ? [] : invited} onClose={() => setInvited([])} />
    </>
  );
}
