import { Button, Menu } from '@mantine/core';
import { IconDots } from '@tabler/icons-react';
import type { ReactNode } from 'react';

const SIZES = {
  page: { px: 8 },
  panel: { size: 'compact-sm' },
  row: { size: 'compact-xs', px: 6 },
};

/** A button with three dots that opens further actions of a page, a panel or a row. */
export function MoreMenu({ of, label, children }: { of: keyof typeof SIZES; label: string; children: ReactNode }) {
  return (
    <Menu>
      <Menu.Target>
        <Button variant="default" {...SIZES[of]} aria-label={label}>
          <IconDots size={of === 'row' ? 14 : 16} />
        </Button>
      </Menu.Target>
      <Menu.Dropdown>{children}</Menu.Dropdown>
    </Menu>
  );
}
