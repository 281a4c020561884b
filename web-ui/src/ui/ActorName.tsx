// Shows who did something: a person, an API token, an application or the cluster.
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { queries } from '../api/queries';
import { tokenName } from '../format/apiToken';
import { ShortId } from './CopyIcon';

const OTHERS: { [actor: string]: string } = { client: 'an application', system: 'usher' };

export function ActorName({ id }: { id: string }) {
  if (id.startsWith('per_')) return <PersonName id={id} />;
  if (id.startsWith('tok_')) return <TokenName id={id} />;
  return <span className="dim">{OTHERS[id] ?? id}</span>;
}

function PersonName({ id }: { id: string }) {
  const { data } = useQuery(queries.person(id));
  return data ? (
    <Link to="/people" search={{ search: data.email }}>
      {data.name}
    </Link>
  ) : (
    <ShortId value={id} />
  );
}

function TokenName({ id }: { id: string }) {
  const { data } = useQuery(queries.token(id));
  return data ? <Link to="/tokens">{tokenName(data.name)}</Link> : <ShortId value={id} />;
}
