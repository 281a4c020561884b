// The choices about a whole file. Each appears only if the file needs it.
import { Checkbox, NativeSelect } from '@mantine/core';
import type { ChangeEvent } from 'react';
import type { Choices } from '../../api/importTable';
import { EncodingSelect } from '../../ui/EncodingSelect';
import { faultOf, type Importer } from './useImport';
import { usePlans } from './usePlans';

const UNCHOSEN = { value: '', label: 'Choose …' };

const DATE_ORDERS = [
  { value: 'dmy', label: 'Day first (31/12/2027)' },
  { value: 'mdy', label: 'Month first (12/31/2027)' },
  { value: 'ymd', label: 'Year first (27/12/31)' },
];

/** Resets the column choices, because another sheet or encoding has other headings. */
const NO_COLUMNS: Choices = { columns: [], values: [], ignore_unknown_columns: false };

type Option = 'sheet' | 'encoding' | 'plan' | 'dates';

export function Options({ importer: { preview, choices, choose, check } }: { importer: Importer }) {
  const plans = usePlans().map(({ handle, name }) => ({ value: handle, label: name }));
  const isNeeded = (name: Option) =>
    choices[name] || faultOf(check.error)?.field === name || preview?.problems.some(({ option }) => option === name);
  // If the file has only customers, choosing a plan gives each of them a license.
  const hasOnlyCustomers = preview?.problem_count === 0 && preview.report.license_count === 0;
  const input = (name: Option, also: Choices = {}, value = choices[name]) => ({
    value: value ?? '',
    error: !value,
    onChange: (event: ChangeEvent<HTMLSelectElement>) => choose({ ...also, [name]: event.currentTarget.value || null }),
  });
  return (
    <div className="import-options">
      {preview && preview.sheets.length > 1 && (
        <NativeSelect
          label="Sheet"
          data={preview.sheets}
          {...input('sheet', NO_COLUMNS, choices.sheet ?? preview.sheet)}
        />
      )}
      {isNeeded('encoding') && <EncodingSelect {...input('encoding', preview && NO_COLUMNS)} />}
      {(isNeeded('plan') || hasOnlyCustomers) && (
        <NativeSelect
          label="Plan for rows without a known plan"
          data={[UNCHOSEN, ...plans]}
          {...input('plan')}
          error={!choices.plan && !hasOnlyCustomers}
        />
      )}
      {isNeeded('dates') && (
        <NativeSelect label="Order of dates" data={[UNCHOSEN, ...DATE_ORDERS]} {...input('dates')} />
      )}
      {Boolean(preview?.report.license_count) && (
        <Checkbox
          label="Buyers can redeem these keys"
          description="For keys that a reseller sells"
          checked={choices.redeemable ?? false}
          onChange={({ currentTarget }) => choose({ redeemable: currentTarget.checked || undefined })}
        />
      )}
    </div>
  );
}
