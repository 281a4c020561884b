// How a license is shared: its units, its queue and its rules. A license that uses none of them shows nothing.
import { useQuery } from '@tanstack/react-query';
import type { License } from '../api/queries';
import { sharing } from '../api/sharing';
import { useAccount, usePermissions } from '../auth/login';
import { seatRulesText } from '../format/rules';
import { useDialog } from '../ui/useDialog';
import { Queue } from './Queue';
import { Rules } from './Rules';
import { Units } from './Units';

export function Sharing({ license }: { license: License }) {
  // The queue and the rules show the names of team members, so plain members do not see them.
  const seesNames = useAccount()?.role !== 'member';
  const isEditing = /^((rule|group):new|patience)$/.test(useDialog().dialog ?? '');
  const isShared = Boolean(license.units || license.rules);
  const rules = useQuery({ ...sharing.rules(license.id), enabled: usePermissions().assign }).data;
  const hasSeatRules = rules !== undefined && seatRulesText(rules) !== '';
  return (
    <>
      {isShared && <Units license={license} />}
      {seesNames && Boolean(license.waiting) && <Queue license={license} />}
      {seesNames && (isShared || hasSeatRules || isEditing) && <Rules license={license} />}
    </>
  );
}
