import type { Schemas } from '../api/client';
import { dateText } from '../format/time';
import { OneTimeSecret } from '../ui/OneTimeSecret';

type Invited = Pick<Schemas['PersonWithLink'], 'name' | 'email' | 'link' | 'mailed' | 'invited_until'>;

/** Shows new links once. */
export function InvitationLinks({ invited, onClose }: { invited: Invited[]; onClose: () => void }) {
  const [first, ...others] = invited;
  const isOne = others.length === 0;
  const until = first?.invited_until ? ` until ${dateText(first.invited_until)}` : '';
  const unsent = invited.filter(({ mailed }) => !mailed).map(({ email }) => email);
  const except = unsent.length > 0 ? `, except to ${unsent.join(', ')}` : '';
  const mailed = `We are also mailing ${isOne ? 'this' : 'each'} link${except}. It is shown here only once, and is valid${until}.`;
  return (
    <OneTimeSecret
      title={isOne ? `Link for ${first?.name ?? ''}` : `Links for ${invited.length} people`}
      secret={first ? (isOne ? first.link : invited.map(({ email, link }) => `${email} ${link}`).join('\n')) : null}
      what={isOne ? 'link' : 'links'}
      onClose={onClose}
    >
      {unsent.length < invited.length
        ? mailed
        : isOne
          ? `No e-mail is sent, and this link is shown only once. Send it to ${first?.name} only: the first person who opens it chooses the password. It is valid${until}.`
          : `No e-mails are sent, and these links are shown only once. Send each link only to its person: the first person who opens it chooses the password. They are valid${until}.`}
    </OneTimeSecret>
  );
}
