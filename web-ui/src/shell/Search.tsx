// The search dialog (Ctrl K).
import '@mantine/spotlight/styles.css';
import { useDebouncedValue } from '@mantine/hooks';
import { createSpotlight, Spotlight } from '@mantine/spotlight';
import {
  IconBan,
  IconBuildingStore,
  IconCreditCard,
  IconDeviceDesktop,
  IconLicense,
  IconPackage,
  IconSearch,
  IconUser,
} from '@tabler/icons-react';
import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { type KeyboardEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import { type Found, find } from '../api/find';
import { computerName } from '../format/computers';
import { licenseName, replacedKeyIn } from '../format/license';
import { keyHint, requestId, searchTerm } from '../format/pasted';
import { ROLES } from '../format/person';
import { dateTimeText } from '../format/time';
import { CONSOLE_PAGES } from './navigation';

// Spotlight closes itself through its store: on Escape, on a click outside, and after a selection.
const [store, spotlight] = createSpotlight();

const NOT_FOUND = 'Nothing found. Keys can be found by their last 5 characters.';
const NO_REFUSAL = 'No refusal has this id. Those of trials and of unknown keys are not recorded.';
const FAILED = 'The search failed, because the server is not available. Try again.';

interface Hit {
  key: string;
  name: string;
  about?: string;
  icon: typeof IconSearch;
  keys?: ReactNode;
  open: () => void;
}

/** The hits in the order of the list. */
function useHits(found: Found | undefined, search: string): Hit[] {
  const navigate = useNavigate();
  if (!found) return [];
  return [
    ...found.refusals.map(({ id, title, customer_name, at }) => ({
      key: id,
      name: `${title}: ${customer_name}`,
      about: `Refusal, ${dateTimeText(at)}`,
      icon: IconBan,
      open: () => navigate({ to: '/refusals/$id', params: { id } }),
    })),
    ...found.customers.map(({ id, name, reference, email }) => ({
      key: id,
      name,
      about: ['Customer', reference, email, !reference && `…${id.slice(-5)}`].filter(Boolean).join(', '),
      icon: IconBuildingStore,
      open: () => navigate({ to: '/customers/$id', params: { id } }),
    })),
    ...found.licenses.map((license) => ({
      key: license.id,
      name: licenseName(license),
      about: replacedKeyIn(search, license) ?? `License …${license.key_hint}`,
      icon: IconLicense,
      open: () => navigate({ to: '/licenses/$id', params: { id: license.id } }),
    })),
    ...found.persons.map(({ id, name, email, role, customer, customer_name }) => ({
      key: id,
      name,
      about: [email, customer_name ?? ROLES[role].name].join(', '),
      icon: IconUser,
      open: () =>
        customer
          ? navigate({ to: '/customers/$id', params: { id: customer } })
          : navigate({ to: '/people', search: { search: email } }),
    })),
    ...found.sessions.map(({ session, client, customer, product, plan }) => ({
      key: session,
      name: client?.hostname ?? session,
      about: `Live seat of ${licenseName({ customer, product, plan })}`,
      icon: IconDeviceDesktop,
      open: () => navigate({ to: '/seats', search: { search: client?.hostname ?? session } }),
    })),
    ...found.computers.map(({ id, name, license, customer_name, product, plan }) => ({
      key: `${license} ${id}`,
      name: computerName({ id, name }),
      about: `Computer of ${customer_name}: ${product} ${plan}`,
      icon: IconDeviceDesktop,
      open: () => navigate({ to: '/licenses/$id', params: { id: license } }),
    })),
    ...found.sales.map(({ id, license_id, customer_id, customer_name }) => ({
      key: id,
      name: customer_name ?? customer_id,
      about: id.startsWith('sub_') ? 'Subscription' : 'One-time payment',
      icon: IconCreditCard,
      open: () =>
        navigate({ to: license_id ? '/licenses/$id' : '/customers/$id', params: { id: license_id ?? customer_id } }),
    })),
    ...found.products.map(({ id, name, code }) => ({
      key: id,
      name,
      about: `Product ${code}`,
      icon: IconPackage,
      open: () => navigate({ to: '/products/$id', params: { id } }),
    })),
  ];
}

/** The console's pages with this text in their names. */
function usePages(text: string): Hit[] {
  const navigate = useNavigate();
  return CONSOLE_PAGES.filter(({ name }) => name.toLowerCase().includes(text.toLowerCase())).map(
    ({ to, name, key, icon }) => ({
      key: to,
      name,
      icon,
      keys: <span className="dim keys">g {key}</span>,
      open: () => navigate({ to }),
    }),
  );
}

/** Selects the hit at this place, or none. */
function select(place: number) {
  const list = document.getElementById(store.getState().listId);
  for (const [index, action] of [...(list?.querySelectorAll('[data-action]') ?? [])].entries()) {
    if (index === place) action.setAttribute('data-selected', 'true');
    else action.removeAttribute('data-selected');
  }
  store.updateState((state) => ({ ...state, selected: place }));
}

export function Search({ open, onClose }: { open: boolean; onClose: () => void }) {
  const [query, setQuery] = useState('');
  const text = query.trim();
  const [asked] = useDebouncedValue(text, 150);
  useEffect(() => {
    if (open) spotlight.open();
  }, [open]);
  const found = useQuery({ queryKey: ['search', asked], enabled: asked.length > 1, queryFn: () => find(asked) });
  const hits = useHits(found.data, keyHint(searchTerm(asked)) ?? asked);
  const pages = usePages(text);
  const isPageFirst = pages.some(({ name }) => name.toLowerCase().startsWith(text.toLowerCase()));
  const all = isPageFirst ? [...pages, ...hits] : [...hits, ...pages];
  const isSearching = text.length > 1 && (text !== asked || found.isFetching);

  // Enter opens the first hit, also if it was pressed before the results arrived.
  const isAwaited = useRef(false);
  const isChosen = useRef(false);
  const results = found.data;
  // biome-ignore lint/correctness/useExhaustiveDependencies: new results select the first hit again
  useEffect(() => {
    if (!isChosen.current) select(text === '' ? -1 : 0);
  }, [results]);
  const first = all[0];
  useEffect(() => {
    if (isSearching || !isAwaited.current) return;
    isAwaited.current = false;
    if (!first) return;
    first.open();
    spotlight.close();
  }, [isSearching, first]);
  const onKeyDown = ({ key }: KeyboardEvent) => {
    if (key.startsWith('Arrow')) isChosen.current = true;
    if (key !== 'Enter' || !isSearching || isChosen.current) return;
    isAwaited.current = true;
    select(-1);
  };
  return (
    <Spotlight.Root
      query={query}
      onQueryChange={setQuery}
      store={store}
      onSpotlightClose={onClose}
      shortcut={null}
      attributes={{ content: { 'aria-label': 'Search' } }}
      scrollable
      maxHeight={420}
    >
      <Spotlight.Search
        placeholder="Paste a key, an error or an invoice number, or type a name …"
        aria-label="Search"
        leftSection={<IconSearch size={16} aria-hidden />}
        onChange={() => {
          isAwaited.current = false;
          isChosen.current = false;
        }}
        onKeyDown={onKeyDown}
      />
      <Spotlight.ActionsList>
        {all.map(({ key, name, about, icon: Icon, keys, open }) => (
          <Spotlight.Action
            key={key}
            label={name}
            description={about}
            leftSection={<Icon size={18} stroke={1.6} aria-hidden />}
            rightSection={keys}
            onClick={open}
          />
        ))}
        {all.length === 0 && (
          <Spotlight.Empty>
            {isSearching ? 'Searching …' : found.isError ? FAILED : requestId(text) ? NO_REFUSAL : NOT_FOUND}
          </Spotlight.Empty>
        )}
      </Spotlight.ActionsList>
    </Spotlight.Root>
  );
}
