// The changes of a license that the server can preview, and the calls that make them.
import { queryOptions } from '@tanstack/react-query';
import { api, body, type Problem, type Schemas } from '../api/client';
import type { License } from '../api/queries';

type Members = Schemas['PreviewedChange'] & Schemas['PreviewedMeterChange'];
export type Kind = Exclude<keyof Members, 'new_period'>;
export type Bodies = { [kind in Kind]: NonNullable<Members[kind]> };

interface OtherAnswers {
  top_up: Schemas['TopUp'];
  lower_use: Schemas['MeterBalance'];
  allowance: unknown;
  remove_top_up: unknown;
  units: unknown;
  add_units: unknown;
  end_addition: unknown;
}

export type Answers = { [kind in Kind]: kind extends keyof OtherAnswers ? OtherAnswers[kind] : License };
export type Header = { 'Idempotency-Key': string };
export type Reply<Data> = Promise<{ data?: Data; error?: unknown; response: Response }>;
type Request<Body> = { params: { path: { id: string }; header: Header }; headers: HeadersInit; body: Body };

const CALLS: { [kind in Kind]: (request: Request<Bodies[kind]>) => Reply<Answers[kind]> } = {
  update: (request) => api.PATCH('/api/v1/licenses/{id}', request),
  extend: (request) => api.POST('/api/v1/licenses/{id}/extend', request),
  suspend: (request) => api.POST('/api/v1/licenses/{id}/suspend', request),
  reinstate: (request) => api.POST('/api/v1/licenses/{id}/reinstate', request),
  revoke: (request) => api.POST('/api/v1/licenses/{id}/revoke', request),
  undo: (request) => api.POST('/api/v1/licenses/{id}/undo', request),
  move: (request) => api.POST('/api/v1/licenses/{id}/move', request),
  extra_seats: (request) => api.POST('/api/v1/licenses/{id}/extra-seats', request),
  end_extra_seats: ({ body: _, ...request }) => api.POST('/api/v1/licenses/{id}/end-extra-seats', request),
  units: (request) => api.PATCH('/api/v1/licenses/{id}/units', request),
  add_units: (request) => api.POST('/api/v1/licenses/{id}/add-units', request),
  end_addition: (request) => api.POST('/api/v1/licenses/{id}/end-addition', request),
  allowance: (request) => api.POST('/api/v1/licenses/{id}/allowance', request),
  lower_use: (request) => api.POST('/api/v1/licenses/{id}/lower-use', request),
  top_up: (request) => api.POST('/api/v1/licenses/{id}/top-ups', request),
  remove_top_up: (request) => api.POST('/api/v1/licenses/{id}/remove-top-up', request),
};

const OF_METERS: Kind[] = ['allowance', 'lower_use', 'top_up', 'remove_top_up'];

/** Makes a change, unless the license no longer has the version of its preview. */
export function sendPreviewed<K extends Kind>(
  { id, kind, change, version }: { id: string; kind: K; change: Bodies[K]; version: number },
  header: Header,
): Reply<Answers[K]> {
  return CALLS[kind]({ params: { path: { id }, header }, headers: { 'If-Match': `"${version}"` }, body: change });
}

/** What must stay the same until saving. Changes of meters and of the plan leave the license's version as it is. */
export const essence = ({
  version,
  after: { seats, entitlements, units, meters },
  losses,
}: Schemas['LicensePreview']) =>
  JSON.stringify([
    version,
    seats,
    entitlements,
    units,
    meters.map((it) => it.allowance),
    losses.meters,
    losses.used_up,
  ]);

/** A preview is never reloaded in the background: saving must apply what the user has read, also after a lost answer. */
export const AS_SHOWN = { staleTime: 'static', gcTime: 0 } as const;

export const previewQuery = <K extends Kind>(id: string, kind: K, change: Bodies[K] | undefined) =>
  queryOptions<Schemas['LicensePreview'], Problem>({
    queryKey: ['license preview', id, kind, change],
    queryFn: () => {
      const path = `/api/v1/licenses/{id}/${OF_METERS.includes(kind) ? 'meters/preview' : 'preview'}` as const;
      return body(api.POST(path, { params: { path: { id } }, body: { [kind]: change } })).catch((problem: Problem) => {
        // Name each field as the change's own call does.
        for (const error of problem.fields ?? []) error.field = error.field.replace(new RegExp(`^${kind}\\.`), '');
        throw problem;
      });
    },
    enabled: change !== undefined,
    ...AS_SHOWN,
  });

/** A reason has no effect on a preview, so the preview need not wait for it. */
export const ANY_REASON = { reason: 'Preview' };
