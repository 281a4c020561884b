// The columns of the CSV file of live seats.
import type { Session } from '../api/queries';
import type { Columns } from '../format/csv';
import { appName, hostName } from './sessionTable';

export const sessionColumns: Columns<Session> = [
  ['Host', hostName],
  ['Customer', ({ customer }) => customer.name],
  ['Product', ({ product }) => product.name],
  ['Plan', ({ plan }) => plan.name],
  ['Application', appName],
  ['Since', ({ granted_at }) => granted_at],
  ['Last beat', ({ beat_at }) => beat_at],
  ['Offline', ({ offline }) => offline],
  ['Session', ({ session }) => session],
  ['License', ({ license }) => license],
];
