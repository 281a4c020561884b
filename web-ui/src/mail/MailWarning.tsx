// Warns the vendor while mail fails.
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { billing } from '../api/billing';
import { sentence } from '../forms/useFieldErrors';
import { Callout } from '../ui/Callout';
import { settings } from './queries';

export function MailWarning() {
  const error = useQuery(settings).data?.health?.error;
  const isShopOpen = useQuery({ ...billing.signUp, enabled: Boolean(error) }).data?.password;
  if (!error) return null;
  return (
    <Callout tone="bad" title={isShopOpen ? 'Buyers cannot sign up: mail fails' : 'Mail fails'}>
      <div style={{ overflowWrap: 'anywhere' }}>
        {sentence(error)} <Link to="/mail">Open the mail settings</Link>
      </div>
    </Callout>
  );
}
