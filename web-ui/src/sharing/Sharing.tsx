// How a license is shared: its units, its queue and its rules. A license that uses none of them shows nothing.
import type { License } from '../api/queries';
import { useAccount } from '../auth/login';
import { useDialog } from '../ui/useDialog';
import { Queue } from './Queue';
import { Rules } from './Rules';
import { Units } from './Units';

export function Sharing({ license }: { license: License }) {
  // The queue and the rules show the names of team members, so plain members do not see them.
  const seesNames = useAccount()?.role !== 'member';
  const isAddingRule = /^(rule|group):new$/.test(useDialog().dialog ?? '');
  const isShared = Boolean(license.units || license.rules);
  return (
    <>
      {isShared && <Units license={license} />}
      {seesNames && Boolean(license.waiting) && <Queue license={license} />}
      {seesNames && (isShared || isAddingRule) && <Rules license={license} />}
    </>
  );
}
