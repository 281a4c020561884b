// Finds everything that a pasted text may mean: keys, ids, refusal links, names, addresses, computers, invoices and payments.
import { keyCandidates, keyHint, pastedId, refusalLink, requestId, saleName, searchTerm } from '../format/pasted';
import { api, body, Problem, type Schemas } from './client';
import type { Customer, License, Person, Product } from './queries';
import type { Refusal } from './refusals';

const FEW = 5;
/** How many pages of refusals and of computers are searched. The server limits the rows that it reads for each. */
const PAGES = 5;
/** A text of this length may contain most of a license key, so it must not appear in a URL. */
const SECRET_LENGTH = 18;

export interface Found {
  refusals: Pick<Refusal, 'id' | 'reason' | 'title' | 'customer_name' | 'at'>[];
  customers: Customer[];
  licenses: License[];
  persons: Person[];
  sessions: Schemas['Session'][];
  computers: Schemas['FoundMachine'][];
  sales: Schemas['FoundSale'][];
  products: Product[];
}

const NOTHING: Found = {
  refusals: [],
  customers: [],
  licenses: [],
  persons: [],
  sessions: [],
  computers: [],
  sales: [],
  products: [],
};

/** The result, or nothing if there is no such object or the reader may not see it. */
const orNone = <T>(answer: Promise<T>): Promise<T[]> =>
  answer.then(
    (item) => [item],
    (error) => {
      if (error instanceof Problem && !error.isTemporary) return [];
      throw error;
    },
  );

async function refusal(id: string) {
  return orNone(body(api.GET('/api/v1/refusals/{id}', { params: { path: { id } } })));
}

async function byId(id: string): Promise<Found> {
  const params = { path: { id } };
  switch (id.slice(0, 3)) {
    case 'ref':
      return { ...NOTHING, refusals: await refusal(id) };
    case 'lic':
      return { ...NOTHING, licenses: await orNone(body(api.GET('/api/v1/licenses/{id}', { params }))) };
    case 'cus':
      return { ...NOTHING, customers: await orNone(body(api.GET('/api/v1/customers/{id}', { params }))) };
    case 'prd':
      return { ...NOTHING, products: await orNone(body(api.GET('/api/v1/products/{id}', { params }))) };
    case 'pln': {
      const [plan] = await orNone(body(api.GET('/api/v1/plans/{id}', { params })));
      return plan ? byId(plan.product) : NOTHING;
    }
    case 'per':
      return { ...NOTHING, persons: await orNone(body(api.GET('/api/v1/people/{id}', { params }))) };
    case 'act':
      return { ...NOTHING, computers: await computers(id) };
    default:
      return { ...NOTHING, sessions: await liveSessions(id) };
  }
}

async function liveSessions(search: string) {
  const { data } = await api.GET('/api/v1/sessions', { params: { query: { search, limit: FEW } } });
  return data?.items ?? [];
}

async function computers(search: string) {
  let cursor: string | undefined;
  for (let count = 0; count < PAGES; count++) {
    const { data } = await api.GET('/api/v1/activations', { params: { query: { search, limit: FEW, cursor } } });
    if (!data?.next_cursor || data.items.length > 0) return data?.items ?? [];
    cursor = data.next_cursor;
  }
  return [];
}

async function sales(text: string | null) {
  const [page] = text ? await orNone(body(api.GET('/api/v1/billing/search', { params: { query: { text } } }))) : [];
  return page?.items ?? [];
}

/** The latest refusals of computers whose name contains `host`. Such a computer may never have had a session. */
async function refusedComputers(host: string) {
  let cursor: string | undefined;
  for (let count = 0; count < PAGES; count++) {
    const [page] = await orNone(body(api.GET('/api/v1/refusals', { params: { query: { host, limit: FEW, cursor } } })));
    if (!page?.next_cursor || page.items.length > 0) return page?.items ?? [];
    cursor = page.next_cursor;
  }
  return [];
}

/**
 * Finds the license whose whole key is in the text. It asks the server, because an imported key can look like a name.
 */
async function licensesOfKeyIn(text: string): Promise<License[]> {
  const found = await Promise.all(keyCandidates(text).map(licensesOfKey));
  return found.find((licenses) => licenses.length > 0) ?? [];
}

async function licensesOfKey(key: string): Promise<License[]> {
  const answer = api.GET('/api/v1/licenses', {
    // Without `sort`, the first page can be empty although a later page has the license.
    params: { header: { 'License-Key': key }, query: { search: key.slice(-2), sort: 'created' } },
  });
  if ((await answer).response.status === 400) return [];
  return (await body(answer)).items;
}

/**
 * Returns a search text that is safe in URLs, which are logged. A text that contains a whole license key is replaced
 * by the license's `id` or `key_hint`.
 */
export async function withoutKey(text: string, member: 'id' | 'key_hint'): Promise<string> {
  const [license] = await licensesOfKeyIn(text);
  const term = searchTerm(text);
  // A mistyped key finds no license but still reveals most of the secret, so only its last characters are used.
  return license?.[member] ?? (term.length > 30 ? keyHint(term) : null) ?? text;
}

/** Searches everywhere. Parts that the reader may not see are left out. */
export async function find(text: string): Promise<Found> {
  const link = refusalLink(text);
  if (link) {
    const [explained] = await orNone(body(api.POST('/api/v1/refusals/explain', { body: { link } })));
    return { ...NOTHING, refusals: explained?.refusal ? await refusal(explained.refusal) : [] };
  }
  const [request, sale] = [requestId(text), saleName(text)];
  const refusals = request ? await refusal(request) : [];
  if (refusals.length > 0) return { ...NOTHING, refusals };
  if (sale?.includes('_')) return { ...NOTHING, sales: await sales(sale) };
  const id = pastedId(text);
  if (id) return byId(id);
  const ofKey = await licensesOfKeyIn(text);
  if (ofKey.length > 0) return { ...NOTHING, licenses: ofKey };
  const search = searchTerm(text);
  const hint = keyHint(search);
  if (!hint) return byName(search);
  const licenses = await licensesWith(hint);
  if (search.length >= SECRET_LENGTH) return { ...NOTHING, licenses };
  // A name such as "build-srv01" looks like the end of a key.
  const named = await byName(search);
  return named.licenses.length > 0 ? named : { ...named, licenses };
}

async function licensesWith(search: string) {
  const [page] = await orNone(body(api.GET('/api/v1/licenses', { params: { query: { search, limit: FEW } } })));
  return page?.items ?? [];
}

async function byName(search: string): Promise<Found> {
  const params = { params: { query: { search, limit: FEW } } };
  const [licenses, customers, persons, sessions, activated, products] = await Promise.all([
    licensesWith(search),
    api.GET('/api/v1/customers', params),
    api.GET('/api/v1/people', params),
    liveSessions(search),
    computers(search),
    api.GET('/api/v1/products', params),
  ]);
  const found = {
    refusals: [],
    customers: customers.data?.items ?? [],
    licenses,
    persons: persons.data?.items ?? [],
    // The server also matches sessions by their customer, who is already in the results. Keep only host name matches.
    sessions: sessions.filter(({ client }) => client?.hostname?.toLowerCase().includes(search.toLowerCase())),
    computers: activated,
    sales: [],
    products: products.data?.items ?? [],
  };
  const isEmpty = Object.values(found).every((items) => items.length === 0);
  // Stripe limits searches, so an invoice's number is tried last.
  return isEmpty ? { ...found, refusals: await refusedComputers(search), sales: await sales(saleName(search)) } : found;
}
