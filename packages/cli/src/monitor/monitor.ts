import type { ApiClient, RequestParameters } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { printable } from '@steppe/values/internal';
import { printableChunks } from '../format/control-characters.js';
import { wantsColour, withLevelColours } from '../format/level-colours.js';
import { resolveNodeId } from '../node/node-lookup.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { SHOWN_LEVELS } from '../shared/log-levels.js';
import { LogFollower } from './log-follower.js';
import { OriginTags } from './origin-tags.js';

/** An agent whose log is followed. */
interface Origin {
  readonly name: string;
  readonly query: RequestParameters;
}

export const monitor = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    'log-level': {
      kind: 'string',
      oneOf: SHOWN_LEVELS,
      usage: 'show lines of this level and above: trace, debug, info, warn or error; default info',
    },
    'log-include-location': { kind: 'bool', usage: 'show file and line of each log call' },
    'log-json': { kind: 'bool', usage: 'print lines as JSON' },
    json: { kind: 'bool', usage: 'the same as -log-json' },
    'node-id': {
      kind: 'string',
      value: 'node id or prefix',
      usage: 'the client node with this ID, prefix or name; with -all several, separated by commas',
    },
    'server-id': { kind: 'string', value: 'member name', usage: 'the server with this name or ID, or leader' },
    all: {
      kind: 'bool',
      usage: 'all servers, and the nodes of -node-id; each line is tagged with the name of its agent',
    },
    plain: { kind: 'bool', usage: 'request plain lines; a lost connection is not resumed' },
    since: { kind: 'string', usage: 'start in the past: a duration such as 10m, an RFC 3339 time, or seq:<number>' },
    tail: { kind: 'string', usage: 'start with the last N lines' },
    follow: { kind: 'bool', usage: 'continue with new lines; default true' },
    logger: { kind: 'strings', usage: 'show only this logger and its children; may be repeated' },
    grep: { kind: 'string', usage: 'show only lines that match this pattern' },
    field: { kind: 'strings', usage: 'show only lines with this <key>=<value>; may be repeated' },
  },
  takes: '',
  help: 'Follows the log of one or more agents until it is interrupted.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const isAll = flags.all === true;
    const isJson = flags['log-json'] === true || flags.json === true;
    const isColoured = wantsColour(flags, io);
    const origins = isAll
      ? await listOrigins(client, flags['node-id'] ?? '')
      : [{ name: '', query: await resolveTarget(client, flags['node-id'] ?? '', flags['server-id'] ?? '') }];
    const query = {
      log_level: flags['log-level'] ?? '',
      log_json: `${isJson}`,
      log_include_location: `${flags['log-include-location'] === true}`,
      ...ownQuery(flags),
    };
    const isPlain = flags.plain === true;
    const controller = new AbortController();
    const stopListening = io.onInterrupt(() => controller.abort());
    const follow = (origin: Origin): Promise<void> =>
      new LogFollower(client, {
        query: { ...query, ...(isPlain ? { plain: 'true' } : {}), ...origin.query },
        isPlain,
        isFollowing: flags.follow !== false,
        signal: controller.signal,
        ...outputOf(io, origin, { isTagged: isAll, isJson, isColoured }),
      }).run();
    try {
      if (!isAll) await Promise.all(origins.map(follow));
      else if (!(await followAll(origins, follow, io))) return 1;
      return 0;
    } finally {
      stopListening();
    }
  },
});

/** Follows several logs. A failure does not affect the others. @returns whether all succeeded */
async function followAll(
  origins: readonly Origin[],
  follow: (origin: Origin) => Promise<void>,
  io: CliIo,
): Promise<boolean> {
  const results = await Promise.all(
    origins.map((origin) =>
      follow(origin).then(
        () => true,
        (error: unknown) => {
          io.writeError(`[${origin.name}] ${errorMessage(error)}\n`);
          return false;
        },
      ),
    ),
  );
  return results.every(Boolean);
}

function outputOf(
  io: CliIo,
  { name }: Origin,
  {
    isTagged,
    isJson,
    isColoured,
  }: { readonly isTagged: boolean; readonly isJson: boolean; readonly isColoured: boolean },
) {
  const tags = isTagged ? new OriginTags(name, { isJson }) : undefined;
  // Agents escape their logs, but a compromised node might not.
  const decode = printableChunks();
  return {
    onLines: async (lines: Uint8Array): Promise<void> => {
      const shown = Buffer.from(tags === undefined ? decode(lines) : printable(tags.tag(lines)));
      io.writeOut(isColoured ? withLevelColours(shown) : shown);
      // Backpressure: keeps memory bounded when the terminal is slow.
      await io.written();
    },
    onNotice: (text: string): void => io.writeError(`==> ${isTagged ? `[${name}] ` : ''}${text}\n`),
  };
}

/** Parameters that only Steppe agents support, for the flags that were given. */
function ownQuery(flags: {
  readonly since?: string | undefined;
  readonly tail?: string | undefined;
  readonly follow?: boolean | undefined;
  readonly logger?: readonly string[] | undefined;
  readonly grep?: string | undefined;
  readonly field?: readonly string[] | undefined;
}): RequestParameters {
  const query: Record<string, string | readonly string[]> = {};
  for (const name of ['since', 'tail', 'logger', 'grep'] as const) {
    const value = flags[name];
    if (value !== undefined && value.length > 0) query[name] = value;
  }
  if (flags.follow === false) query['follow'] = 'false';
  for (const field of flags.field ?? []) {
    const mark = field.indexOf('=');
    if (mark < 1) throw new UsageError(`-field must be <key>=<value>, got "${field}"`);
    query[`field.${field.slice(0, mark)}`] = field.slice(mark + 1);
  }
  return query;
}

async function resolveTarget(client: ApiClient, nodeId: string, serverId: string): Promise<RequestParameters> {
  return { node_id: await resolveNodeId(client, nodeId), server_id: serverId };
}

async function listOrigins(client: ApiClient, nodeIds: string): Promise<readonly Origin[]> {
  const reply = await client.get('/v1/agent/members').catch((error: unknown) => {
    throw new Error(`Error querying servers: ${errorMessage(error)}`, { cause: error });
  });
  const servers = (reply.Members ?? [])
    .filter(({ Status, Tags }) => Status === 'alive' && Tags?.['role'] === 'nomad')
    .map(({ Name, Tags }): Origin => ({ name: Name, query: { server_id: Name, region: Tags?.['region'] ?? '' } }));
  const nodes: Origin[] = [];
  for (const id of nodeIds.split(',').filter((each) => each !== '')) {
    const full = await resolveNodeId(client, id);
    nodes.push({ name: full.slice(0, 8), query: { node_id: full } });
  }
  return [...servers, ...nodes];
}
