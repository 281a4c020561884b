// Previews the same change for many licenses.

import { useQueries } from '@tanstack/react-query';
import { useRef } from 'react';
import type { Problem, Schemas } from '../api/client';
import type { License } from '../api/queries';
import { countsComputers } from '../format/seats';
import { withReadableDays } from '../format/time';
import type { BulkRow } from '../forms/BulkLicenseDialog';
import { sentence } from '../forms/useFieldErrors';
import { type Answers, type Bodies, essence, type Header, type Kind, previewQuery, sendPreviewed } from './changes';
import { differences, differs } from './differences';
import { useSettled } from './useLicenseChange';

const OUTDATED = 'The license has changed in the meantime. Check the new preview.';

/** A license whose preview is refused is left out. `count` is the number of the others. */
export function useBulkPreviews<K extends Kind>(licenses: License[], kind: K, change?: Bodies[K], previewed = change) {
  const [settled, isSettled] = useSettled(previewed);
  const queries = useQueries({ queries: licenses.map(({ id }) => previewQuery(id, kind, settled)) });
  const sent = useRef(new Set<string>());
  const rows = licenses.map((license, place): BulkRow<Answers[K]> => {
    const { data, error, refetch } = queries[place] ?? {};
    const forecast = error && <span className="dim">Left out. {refusalText(error)}</span>;
    if (!change || (error ? !error.isTemporary : !data)) return { license, forecast };
    const send = async (header: Header) => {
      // After a lost answer, the same request must be sent again.
      const now = sent.current.has(header['Idempotency-Key']) ? data : (await refetch?.({ throwOnError: true }))?.data;
      if (!data || !now || essence(now) !== essence(data)) throw new Error(OUTDATED);
      sent.current.add(header['Idempotency-Key']);
      return sendPreviewed({ id: license.id, kind, change, version: data.version }, header);
    };
    return { license, send, forecast: forecast || (data && <Forecast license={license} preview={data} />) };
  });
  const waits = !isSettled || queries.some(({ isFetching }) => isFetching);
  return { rows, waits, count: queries.filter(({ error }) => !error).length };
}

const refusalText = ({ fields, message }: Problem) => withReadableDays(sentence(fields[0]?.problem ?? message));

function Forecast({ license, preview }: { license: License; preview: Schemas['LicensePreview'] }) {
  const changes = differences(preview, { hasComputers: countsComputers(license) }).filter(differs);
  const sentences = [...preview.losses.sentences, ...preview.continues, ...preview.notes];
  return (
    <>
      {changes.map(({ name, before, after }) => `${name}: ${before} → ${after}`).join(' · ') || 'No value changes.'}
      <div className="dim">{withReadableDays(sentences.join(' '))}</div>
    </>
  );
}
