import type { ApiClient, Namespace } from '@steppe/api';
import { ifUnchanged, unlessMissing } from '@steppe/api/internal';
import { encodeNamespace, NAMESPACE_LIMITS_WIRE } from '@steppe/domain/internal';
import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { existsSync } from 'node:fs';
import { orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { looksLikeFile } from '../shared/named-file.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { requireArgument } from '../shared/require-argument.js';
import { readNamed } from '../shared/spec-file.js';
import { parseNamespaceHcl } from '../specification/parse-namespace-hcl.js';

export const namespaceList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the namespaces that your token may read.',
  run: async ({ flags, io }) => {
    const namespaces = await withErrorPrefix('Error retrieving namespaces: ', () =>
      createCommandClient({ flags, io }).get('/v1/namespaces'),
    );
    const rows = namespaces.map(({ Name, Description }) => [Name, orNone(Description)]);
    const table = rows.length === 0 ? 'No namespaces found' : formatColumns([['Name', 'Description'], ...rows]);
    io.writeOut(formatted(flags, namespaces) ?? `${table}\n`);
    return 0;
  },
});

export const namespaceStatus = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<namespace>',
  help: 'Shows a namespace and its restrictions for jobs.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<namespace>');
    const namespace = await withErrorPrefix('Error retrieving namespace: ', () =>
      createCommandClient({ flags, io }).get('/v1/namespace/{name}', { name }),
    );
    io.writeOut(formatted(flags, namespace) ?? `${namespaceDetails(namespace)}\n`);
    return 0;
  },
});

export const namespaceInspect = defineCommand({
  flags: { ...CLIENT_FLAGS, t: OUTPUT_FLAGS.t },
  takes: '<namespace>',
  help: 'Shows a namespace as JSON.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<namespace>');
    const namespace = await withErrorPrefix('Error retrieving namespace: ', () =>
      createCommandClient({ flags, io }).get('/v1/namespace/{name}', { name }),
    );
    io.writeOut(formatted(flags.t === undefined ? { json: true } : { t: flags.t }, namespace) ?? '');
    return 0;
  },
});

export const namespaceApply = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    description: { kind: 'string', usage: 'description of the namespace' },
    quota: { kind: 'string', usage: 'quota of the namespace; only Nomad Enterprise has quotas' },
    'max-priority': { kind: 'int', usage: 'highest priority of its jobs and evaluations; 0 for no limit' },
    'static-ports': {
      kind: 'string',
      value: 'ports',
      usage: 'static ports that its jobs may ask for: all, none, or a list such as 5432,8000-8100',
    },
    json: { kind: 'bool', usage: 'treat the file as JSON' },
  } as const satisfies FlagTable,
  takes: '<namespace, file, or ->',
  help: 'Creates or replaces a namespace, by name or from an HCL or JSON file. Its limits stay unless the flags or a limits block change them.',
  run: async ({ flags, args, io }) => {
    const given = requireArgument(args, '<namespace>');
    const client = createCommandClient({ flags, io });
    const isFile = given === '-' || flags.json === true || looksLikeFile(given) || existsSync(given);
    const reading = {
      isJson: flags.json === true,
      what: 'namespace',
      parseHcl: (source: string) => encodeNamespace(parseNamespaceHcl(source)),
    };
    const stored = isFile ? undefined : await fetchNamespace(client, given);
    const body = isFile ? await readNamed(given, reading, io) : (stored ?? { Name: given });
    const changes = {
      ...(flags['max-priority'] !== undefined && { MaxPriority: flags['max-priority'] }),
      ...(flags['static-ports'] !== undefined && { StaticPorts: flags['static-ports'] }),
    };
    const fetchLimits = async (): Promise<Namespace['Limits']> => (await fetchNamespace(client, body.Name))?.Limits;
    const ofFile = isFile ? limitsIn(body) : undefined;
    const Limits = Object.keys(changes).length === 0 ? ofFile : { ...(ofFile ?? (await fetchLimits())), ...changes };
    const described = {
      ...body,
      ...(Limits && { Limits }),
      ...(flags.description === undefined ? {} : { Description: flags.description }),
      ...(flags.quota === undefined ? {} : { Quota: flags.quota }),
    };
    // Flags change only a part of the namespace, so the rest must still be as it was read.
    const check = isFile ? {} : ifUnchanged(stored);
    await withErrorPrefix('Error applying namespace specification: ', () =>
      client.put('/v1/namespace', check, described),
    );
    if (Limits !== undefined && (await fetchLimits()) === undefined)
      throw new Error(
        'The namespace was applied, but this region shows no limits for it. Nomad has none, and in Steppe they can take a moment to arrive from the authoritative region.',
      );
    io.writeOut(`Successfully applied namespace ${goQuote(body.Name)}!\n`);
    return 0;
  },
});

export const namespaceDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<namespace>',
  help: 'Deletes a namespace. It must have no jobs, not even stopped ones, and no apps, volumes or variables.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<namespace>');
    await withErrorPrefix('Error deleting namespace: ', () =>
      createCommandClient({ flags, io }).delete('/v1/namespace/{name}', { name }),
    );
    io.writeOut(`Successfully deleted namespace ${goQuote(name)}!\n`);
    return 0;
  },
});

/** Servers ignore unknown keys in JSON, so a misspelt one would lift a limit. */
function limitsIn(file: object): object | undefined {
  const given: unknown = Object.entries(file).find(([key]) => key.toLowerCase() === 'limits')?.[1];
  if (given === undefined || given === null) return undefined;
  const limits = NAMESPACE_LIMITS_WIRE.encode(NAMESPACE_LIMITS_WIRE.decode(given, 'Limits'));
  const known = Object.keys(limits);
  const unknown = Object.keys(given).find((key) => !known.some((each) => each.toLowerCase() === key.toLowerCase()));
  if (unknown !== undefined)
    throw new Error(`Limits has the unknown key ${goQuote(unknown)}; use ${known.join(' and ')}`);
  return limits;
}

const fetchNamespace = (
  client: ApiClient,
  name: string,
): Promise<Pick<Namespace, 'Name' | 'Limits' | 'Hash'> | undefined> =>
  unlessMissing(client.get('/v1/namespace/{name}', { name, hashes: true }));

function namespaceDetails({
  Name,
  Description,
  Quota,
  Capabilities,
  NodePoolConfiguration: pools,
  Limits,
  Meta,
}: Namespace): string {
  const names = (list: readonly string[] | null | undefined): string => orNone((list ?? []).join(','));
  const {
    EnabledTaskDrivers: enabled,
    DisabledTaskDrivers: disabled,
    EnabledNetworkModes: modes,
    DisabledNetworkModes: noModes,
  } = Capabilities ?? {};
  const meta = Object.entries(Meta ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return [
    formatKeyValues([
      ['Name', Name],
      ['Description', orNone(Description)],
      ['Quota', orNone(typeof Quota === 'string' ? Quota : '')],
      ['Enabled Drivers', (enabled ?? []).length === 0 ? '*' : names(enabled)],
      ['Disabled Drivers', names(disabled)],
      ['Enabled Network Modes', (modes ?? []).length === 0 ? '*' : names(modes)],
      ['Disabled Network Modes', names(noModes)],
    ]),
    ...(pools
      ? [
          section(
            'Node Pool Configuration',
            formatKeyValues([
              ['Default', orNone(pools.Default)],
              ['Allowed', (pools.Allowed ?? []).length === 0 ? '*' : names(pools.Allowed)],
              ['Denied', names(pools.Denied)],
            ]),
          ),
        ]
      : []),
    ...(Limits
      ? [
          section(
            'Limits',
            formatKeyValues([
              ['Max Priority', orNone(`${Limits.MaxPriority || ''}`)],
              ['Static Ports', Limits.StaticPorts],
            ]),
          ),
        ]
      : []),
    ...(meta.length === 0 ? [] : [section('Metadata', formatKeyValues(meta))]),
  ].join('\n\n');
}
