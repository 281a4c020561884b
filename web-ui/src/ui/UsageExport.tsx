// Downloads a month's usage of a customer, all licenses in one file.
import { Button, Menu } from '@mantine/core';
import { notifications } from '@mantine/notifications';
import { IconDownload } from '@tabler/icons-react';
import { useState } from 'react';
import type { ActivationDays, Peaks, UnitUsage } from '../api/analytics';
import { api, body, Problem } from '../api/client';
import { type Customer, type License, readAll } from '../api/queries';
import { codeFor } from '../format/code';
import { csv } from '../format/csv';
import { gapsText } from '../format/gaps';
import {
  invoiceColumns,
  invoiceRows,
  type LicenseUsage,
  latestMonths,
  monthBounds,
  monthName,
} from '../format/invoice';
import { countsComputers } from '../format/seats';
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { download } from './download';

const MONTHS = 12;

/** The most seats that a license had while it was valid in a period; undefined if its history cannot show this. */
async function seatsWhileValid({ id, created_at }: License, query: { from: string; to: string }) {
  if (created_at >= query.to) return 0;
  try {
    const peaks = (await body(
      api.GET('/api/v1/licenses/{id}/analytics/peaks', { params: { path: { id }, query } }),
    )) as Peaks;
    return peaks.seats_while_valid ?? undefined;
  } catch (error) {
    // The license has too many records in the period, or after it.
    if (error instanceof Problem && error.fields.some(({ field }) => ['from', 'to'].includes(field))) return undefined;
    throw error;
  }
}

/** The peaks of what a license counts beside the seats of sessions. */
async function ofKind(license: License, query: { from: string; to: string }): Promise<Partial<LicenseUsage>> {
  const params = { path: { id: license.id }, query };
  if (license.created_at >= query.to) return {};
  if (countsComputers(license)) {
    const { days } = (await body(api.GET('/api/v1/licenses/{id}/analytics/activations', { params }))) as ActivationDays;
    return { computers: Math.max(0, ...days.map(({ in_use }) => in_use)) };
  }
  if (!license.units) return {};
  const { items } = (await body(api.GET('/api/v1/licenses/{id}/analytics/units', { params }))) as UnitUsage;
  return { units: Object.fromEntries(items.map(({ unit, peak }) => [unit, peak])) };
}

async function usageOf(customer: Customer, month: string) {
  const period = monthBounds(month);
  const deletedUntil = new Set<string>();
  const lost = new Set<string>();
  const licenses = await readAll((cursor) =>
    body(api.GET('/api/v1/licenses', { params: { query: { customer: customer.id, limit: 200, cursor } } })),
  );
  const usage: LicenseUsage[] = [];
  for (const license of licenses.items) {
    const hours = await readAll(async (cursor) => {
      const params = { path: { id: license.id }, query: { ...period, limit: 200, cursor } };
      const page = await body(api.GET('/api/v1/licenses/{id}/usage', { params }));
      if (page.kept_from && page.kept_from > period.from) deletedUntil.add(page.kept_from);
      if (page.gaps) lost.add(gapsText(page.gaps));
      return page;
    });
    usage.push({
      license,
      hours: hours.items,
      seats: await seatsWhileValid(license, period),
      ...(await ofKind(license, period)),
    });
  }
  return { usage, lost, missingUntil: [...deletedUntil].sort().at(-1) };
}

export function UsageExport({ customer }: { customer: Customer }) {
  const [isBusy, setBusy] = useState(false);
  const save = async (month: string) => {
    setBusy(true);
    try {
      const { usage, lost, missingUntil } = await usageOf(customer, month);
      const text = csv(invoiceRows(usage), invoiceColumns(customer, month));
      download(`usage-${codeFor(customer.name) || 'customer'}-${month}.csv`, new Blob([text], { type: 'text/csv' }));
      if (usage.some(({ seats }) => seats === undefined)) {
        const message = 'The number of seats in that month is not known for every license. Those cells are empty.';
        notifications.show({ color: 'orange', message });
      }
      for (const text of lost) notifications.show({ color: 'orange', message: `${text} It is missing in the file.` });
      if (missingUntil) {
        const message = `Usage before ${dateText(missingUntil, UTC)} was deleted and is missing in the file.`;
        notifications.show({ color: 'orange', message });
      }
    } catch (error) {
      notifications.show({ color: 'red', title: 'The download failed', message: (error as Error).message });
    }
    setBusy(false);
  };
  return (
    <Menu>
      <Menu.Target>
        <Button variant="default" loading={isBusy} leftSection={<IconDownload size={14} aria-hidden />}>
          Usage for invoice
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {latestMonths(MONTHS).map((month, place) => (
          <Menu.Item key={month} data-autofocus={place === 0 || undefined} onClick={() => save(month)}>
            {monthName(month)}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
