import type { Session } from '../api/queries';
import { quantity } from '../format/refusal';
import { ReasonDialog } from '../ui/ReasonDialog';
import { RowButton } from '../ui/RowButton';
import { useDialog } from '../ui/useDialog';
import { endSessions } from './endSessions';
import { hostName } from './sessionTable';

/** Frees the seat of a user or device by ending all of its live sessions. */
export function EndSeatButton({ sessions }: { sessions: Session[] }) {
  const { dialog, open, close } = useDialog<`end:${string}`>();
  const [session] = sessions;
  if (!session) return null;
  if (sessions.some(({ borrowed_until }) => borrowed_until)) return 'borrowed';
  const name = session.user?.email ?? hostName(session);
  return (
    <>
      <RowButton of={`the session of ${name}`} onClick={() => open(`end:${session.holder}`)}>
        End
      </RowButton>
      {dialog === `end:${session.holder}` && <EndSeat name={name} sessions={sessions} onClose={close} />}
    </>
  );
}

function EndSeat({ name, sessions, onClose }: { name: string; sessions: Session[]; onClose: () => void }) {
  const all = sessions.length === 1 ? 'the session' : quantity(sessions.length, 'session');
  return (
    <ReasonDialog
      title={`Free the seat of ${name}`}
      submit="End session"
      send={(reason) => endSessions(sessions, reason)}
      successMessage={() => `The ${sessions.length === 1 ? 'session' : 'sessions'} of ${name} ended.`}
      onClose={onClose}
    >
      This ends {all} of {name}. The application shows the reason within its next heartbeat, and may request a new seat.
      Until then it may count as an offline app.
    </ReasonDialog>
  );
}
