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

interface Row {
  readonly methods: string;
  readonly paths: string;
  readonly permission: string;
  /** Empty for the leader, which the page names as the default. */
  readonly answerer: string;
}

function permissionTable(routes: readonly AnyHttpRoute[]): string {
  const rows = routes
    .filter(({ describes }) => describes?.isRefused !== true)
    .toSorted((a, b) => a.path.localeCompare(b.path) || methodsOf(a).localeCompare(methodsOf(b)))
    .map(rowOf);
  const byPath = mergeRows(rows, 'methods', ({ paths }) => paths);
  const lines = mergeRows(byPath, 'paths', ({ methods, paths }) => `${methods} ${resourceOf(paths)}`).map(
    ({ methods, paths, permission, answerer }) => `| ${methods} | ${paths} | ${permission} | ${answerer} |`,
  );
  return ['| Method | Path | Required permission | Answered by |', '|---|---|---|---|', ...lines, ''].join('\n');
}

const rowOf = (route: AnyHttpRoute): Row => ({
  methods: methodsOf(route),
  paths: `\`${route.path}\``,
  permission: permissionCell(route),
  answerer: answeredBy(route).replace(/^the leader$/, ''),
});

/** `job` for both `/v1/jobs` and `/v1/job/:id+/summary`. */
const resourceOf = (path: string): string => (/\/v1\/([\w-]+)/.exec(path)?.[1] ?? path).replace(/s$/, '');

/** Joins a column of the rows that have the same key, permission and answerer, at the place of the first. */
function mergeRows(rows: readonly Row[], column: 'methods' | 'paths', keyOf: (row: Row) => string): readonly Row[] {
  const merged = new Map<string, Row>();
  for (const row of rows) {
    const key = [keyOf(row), row.permission, row.answerer].join('|');
    const first = merged.get(key);
    merged.set(key, first === undefined ? row : { ...first, [column]: `${first[column]}, ${row[column]}` });
  }
  return [...merged.values()];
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
