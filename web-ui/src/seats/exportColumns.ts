// The columns of the CSV file of live seats.
import type { Session } from '../api/queries';
import { type Columns, sheetTime } from '../format/csv';
import { appName } from './sessionTable';

export const sessionColumns: Columns<Session> = [
  ['Host', ({ client, holder }) => client?.hostname || holder.slice(0, 12)],
  ['Customer', ({ customer }) => customer.name],
  ['Product', ({ product }) => product.name],
  ['Plan', ({ plan }) => plan.name],
  ['Application', appName],
  ['Since', ({ granted_at }) => sheetTime(granted_at)],
  ['Last beat', ({ beat_at }) => sheetTime(beat_at)],
  ['Offline', ({ offline }) => offline],
  ['Session', ({ session }) => session],
  ['License', ({ license }) => license],
];
