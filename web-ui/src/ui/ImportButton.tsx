import { Button } from '@mantine/core';
import { IconUpload } from '@tabler/icons-react';
import { useNavigate } from '@tanstack/react-router';
import { usePermissions } from '../auth/login';

export function ImportButton() {
  const navigate = useNavigate();
  return (
    usePermissions().sell && (
      <Button
        variant="default"
        leftSection={<IconUpload size={14} aria-hidden />}
        onClick={() => navigate({ to: '/import' })}
      >
        Import
      </Button>
    )
  );
}
