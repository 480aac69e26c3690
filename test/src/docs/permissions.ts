import type { AnyHttpRoute } from '@steppe/agent';
import { permissionsOf } from '@steppe/http/internal';

export const methodsOf = ({ methods }: AnyHttpRoute): string => (methods === 'any' ? 'any' : methods.join(', '));

export const answeredBy = ({ answeredBy: rule, role }: AnyHttpRoute): string => {
  const texts = {
    'this-agent': 'the receiving agent',
    server: 'any server',
    region: 'any server of the region',
    leader: 'the leader',
    'only-leader': 'the leader',
    authoritative: 'the authoritative leader',
    chosen: 'the leader or the authoritative leader',
    allocation: 'the node of the allocation',
    agent: 'the named agent',
  } as const;
  const text = texts[rule?.kind ?? 'this-agent'];
  return role === undefined ? text : `${text}, which must be a ${role.needs}`;
};

/** Replaces the table of routes in docs/reference/permissions.md. */
export function withPermissionTable(page: string, routes: readonly AnyHttpRoute[]): string {
  const table = /\| Method \| Path \|[^]*?\n(?=\n|$)/;
  if (!table.test(page)) throw new Error('the page of permissions has lost its table of routes');
  return page.replace(table, () => permissionTable(routes));
}

function permissionTable(routes: readonly AnyHttpRoute[]): string {
  const rows = routes
    .filter(({ describes }) => describes?.isRefused !== true)
    .map((route) => `| ${methodsOf(route)} | \`${route.path}\` | ${permissionCell(route)} | ${answeredBy(route)} |`)
    .toSorted((a, b) => pathOf(a).localeCompare(pathOf(b)) || a.localeCompare(b));
  return ['| Method | Path | Required permission | Answered by |', '|---|---|---|---|', ...rows, ''].join('\n');
}

/** What every route needs that stores a job. The page explains it once. */
const JOB_VOLUMES = [
  'HvOp(host volumes of the job, mount-readwrite or mount-readonly)',
  'with CSI volumes NsOpAnyOf(namespace of the job, csi-mount-volume)',
  'with CSI volumes PluginRead',
  'with CSI plugins NsOpAnyOf(namespace of the job, csi-register-plugin)',
];

const permissionCell = (route: AnyHttpRoute): string =>
  (permissionsOf(route) ?? '–')
    .replace(JOB_VOLUMES.join(', '), '*job volumes*')
    .replace(JOB_VOLUMES.join(', for a revert '), '*job volumes*');

const pathOf = (row: string): string => /`([^`]+)`/.exec(row)?.[1] ?? '';
