// Explains the errors that applications show when they get no seat.
import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { queries } from '../../api/queries';
import { supportLink, useBranding } from '../../shell/branding';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { Status } from '../../ui/Status';

const REFUSALS: { code: string; title: string; text: string }[] = [
  {
    code: 'SEAT_LIMIT_REACHED',
    title: 'All seats are in use',
    text: 'Close the application where it is not needed. The seat of a device that crashed or went to sleep is freed automatically after a while. A team admin can end its session, or add seats, on the page of the license.',
  },
  {
    code: 'GHOST_LIMIT_REACHED',
    title: 'Too many devices are offline',
    text: 'Devices that lost their connection may run on for a while, and still count, also after you have ended their sessions. Reconnect one of them and close the application there, or wait for the time in the message.',
  },
  {
    code: 'HOLDER_LIMIT_REACHED',
    title: 'Too many copies at once',
    text: 'You or this device already run as many copies as the plan allows. Close one of them.',
  },
  {
    code: 'SEAT_NOT_ASSIGNED',
    title: 'No seat is assigned to you',
    text: 'This license has named seats. A team admin assigns them on the page of the license, by the e-mail address that you sign in with. If you already have a seat, the application may know you by another or an unverified address: verify your address with your sign-in provider, or create a user token on your account page and pass it to the application.',
  },
  {
    code: 'USER_REQUIRED',
    title: 'You are not signed in to the application',
    text: 'This license counts users. Sign in to the application. If it has no sign-in, create a user token on your account page and pass it to the application.',
  },
  {
    code: 'TOKEN_INVALID',
    title: 'Your sign-in to the application is not valid',
    text: 'It may have expired, or belong to another customer; the message says which. Sign in to the application again, or pass it a new user token.',
  },
  {
    code: 'LICENSE_EXPIRED',
    title: 'The license has expired',
    text: 'A team admin can renew it on the page of the license. The key stays the same.',
  },
  {
    code: 'UPDATES_ENDED',
    title: 'The license does not cover this version',
    text: 'This version was released after the updates of your license ended. Earlier versions keep working. To use this one, renew the updates.',
  },
  {
    code: 'ACTIVATION_ENDED',
    title: 'This computer was deactivated',
    text: 'Enter the license key in the application again. That needs a free seat; the page of the license lists its computers.',
  },
  {
    code: 'MOVES_USED_UP',
    title: 'The license was moved too often',
    text: 'Computers can be deactivated only a few times in a period. Wait for the time in the message, or ask your vendor to deactivate one.',
  },
  {
    code: 'FINGERPRINT_NOT_ALLOWED',
    title: 'This computer cannot be activated',
    text: 'The application cannot identify the hardware, as in a container. Run it directly on the computer, or ask your vendor.',
  },
  {
    code: 'LICENSE_NOT_STARTED',
    title: 'The license has not started yet',
    text: 'The page of the license shows the first day.',
  },
  {
    code: 'LICENSE_SUSPENDED',
    title: 'The license is suspended',
    text: 'The page of the license shows the reason. Your vendor can reinstate it.',
  },
  {
    code: 'LICENSE_REVOKED',
    title: 'The license was revoked',
    text: 'The page of the license shows the reason. The key never works again. You need another license.',
  },
  {
    code: 'LICENSE_NOT_FOUND',
    title: 'The license key is unknown',
    text: 'The key is mistyped, or was replaced by a new one. Open the license under My licenses: it shows the current key, or whom to ask for it.',
  },
  {
    code: 'SESSION_REVOKED',
    title: 'Your session was ended',
    text: 'The message shows the reason. Start the application again to get a new seat. If your named seat was removed, ask a team admin to assign one.',
  },
];

export function Page() {
  const { name, support } = useBranding();
  const licenses = useQuery({ ...queries.allLicenses, refetchInterval: 10_000 }).data?.items ?? [];
  const full = licenses.filter(({ status, seats }) => status === 'active' && seats.in_use >= seats.limit);
  const stopped = licenses.filter(({ status }) => status !== 'active');
  return (
    <PageLayout title="Help with errors" about="Messages that applications show, and what to do">
      {(full.length > 0 || stopped.length > 0) && (
        <Panel title="Licenses with a problem">
          <ul className="plain">
            {[...full, ...stopped].map(({ id, product, plan, status }) => (
              <li key={id}>
                <Status tone="warn">
                  <span>
                    <Link to="/portal/licenses/$id" params={{ id }}>
                      {product.name} {plan.name}
                    </Link>
                    {status === 'active' ? ': all seats are in use' : `: ${status.replace('_', ' ')}`}
                  </span>
                </Status>
              </li>
            ))}
          </ul>
        </Panel>
      )}
      <Panel flush>
        <dl className="refusals">
          {REFUSALS.map(({ code, title, text }) => (
            <div key={code}>
              <dt>
                <b>{title}</b> <span className="mono dim">{code}</span>
              </dt>
              <dd>{text}</dd>
            </div>
          ))}
        </dl>
      </Panel>
      <Panel title="Still stuck?">
        <Text size="sm">
          {support ? (
            <>
              Contact {name}: <a href={supportLink(support)}>{support}</a>. Include the message and the last 5
              characters of the license key.
            </>
          ) : (
            'Contact your vendor. Include the message and the last 5 characters of the license key.'
          )}
        </Text>
      </Panel>
    </PageLayout>
  );
}
