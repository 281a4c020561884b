// A customer's name as a link. Customers of the same name on one page are told apart.
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useEffect, useState } from 'react';
import { queries } from '../api/queries';

const useCustomer = (id: string, enabled = true) => useQuery({ ...queries.customer(id), staleTime: 60_000, enabled });

/** For a customer of whom only the id is known. */
export function CustomerName({ id }: { id: string }) {
  const { data, isError } = useCustomer(id);
  if (!data && !isError) return <span className="dim">…</span>;
  return <CustomerLink id={id} name={data?.name ?? 'The customer'} />;
}

export function CustomerLink({ id, name }: { id: string; name: string }) {
  return (
    <span>
      <Link to="/customers/$id" params={{ id }}>
        {name}
      </Link>
      <Namesake id={id} name={name} />
    </span>
  );
}

type Place = { id: string; setShared: (isShared: boolean) => void };

/** The places that show a customer, by the name that they show. */
const places = new Map<string, Set<Place>>();

/** Shows the address and the reference of a customer, while the page shows another one with the same name. */
export function Namesake({ id, name }: { id: string; name: string }) {
  const [isShared, setShared] = useState(false);
  useEffect(() => {
    const [place, all] = [{ id, setShared }, places.get(name) ?? new Set<Place>()];
    const update = () => {
      const ids = new Set([...all].map(({ id }) => id));
      for (const { setShared } of all) setShared(ids.size > 1);
      if (all.size === 0) places.delete(name);
    };
    places.set(name, all.add(place));
    update();
    return () => {
      all.delete(place);
      update();
    };
  }, [id, name]);
  const { email, reference } = useCustomer(id, isShared).data ?? {};
  const marks = [email, reference ?? `…${id.slice(-5)}`].filter(Boolean);
  return isShared && <span className="dim small"> {marks.join(', ')}</span>;
}
