import type { Role } from '../auth/login';
import { ROLES } from '../format/person';

export function RoleName({ role }: { role: Role }) {
  const { name, may } = ROLES[role];
  return <span title={may}>{name}</span>;
}
