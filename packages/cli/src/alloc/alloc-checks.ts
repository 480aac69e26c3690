import type { Allocation, ApiClient, CheckResult } from '@steppe/api';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatTime } from '../format/time.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { findAlloc } from './alloc-lookup.js';

const NS_PER_SECOND = 1e9;

const fetchChecks = async (client: ApiClient, { ID, Namespace }: Allocation): Promise<readonly CheckResult[]> => {
  const checks = await client.get('/v1/client/allocation/{id}/checks', { id: ID, ...inNamespace(Namespace) });
  return Object.values(checks ?? {});
};

const ownerOf = ({ Task = '' }: CheckResult): string => Task || '(group)';

export const allocChecks = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    verbose: { kind: 'bool', usage: 'accepted for compatibility; has no effect' },
  },
  takes: '<allocation id or prefix>',
  help: 'Shows the latest results of the health checks of an allocation.',
  run: async ({ flags, args, io }) => {
    const [prefix] = args;
    if (prefix === undefined) throw new UsageError('This command takes one argument: <allocation>');
    const client = createCommandClient({ flags, io });
    const alloc = await findAlloc(client, prefix);
    const checks = await withErrorPrefix('Error querying allocation checks: ', () => fetchChecks(client, alloc));
    const text =
      formatted(flags, Object.fromEntries(checks.map((check) => [check.ID ?? '', check]))) ??
      `${[`Status of ${checks.length} Nomad Service Checks`, ...checks.map(details)].join('\n\n')}\n`;
    io.writeOut(text);
    return 0;
  },
});

const details = (check: CheckResult): string =>
  formatKeyValues([
    ['ID', check.ID],
    ['Name', check.Check],
    ['Group', check.Group],
    ['Task', ownerOf(check)],
    ['Service', check.Service],
    ['Status', check.Status],
    ...(check.StatusCode === undefined ? [] : [['StatusCode', `${check.StatusCode}`] as const]),
    ['Mode', check.Mode],
    ['Timestamp', formatTime((check.Timestamp ?? 0) * NS_PER_SECOND)],
    ['Output', check.Output ?? ''],
  ]);

/** The section about checks in the status of an allocation; empty if it has none, or if its node cannot be reached. */
export async function checkSection(client: ApiClient, alloc: Allocation): Promise<string> {
  const checks = await fetchChecks(client, alloc).catch(() => []);
  if (checks.length === 0) return '';
  const rows = checks.map((check) => [check.Service, ownerOf(check), check.Check, check.Mode, check.Status]);
  return section('Nomad Service Checks', formatColumns([['Service', 'Task', 'Name', 'Mode', 'Status'], ...rows]));
}
