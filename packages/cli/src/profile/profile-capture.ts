import type { ApiClient, RequestParameters } from '@steppe/api';
import { decodePprof, formatProfile, PROFILE_FORMATS, type ProfileFormat } from '@steppe/profiling';
import { parseProfileFormat } from '@steppe/profiling/internal';
import { errorMessage, goQuote, parseGoDuration } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { profileTable } from '../format/profile-table.js';
import { resolveNodeId } from '../node/node-lookup.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { datedName, requireNewFile } from '../shared/new-file.js';
import { readBody } from '../shared/read-body.js';
import { FILE_EXTENSIONS, MAX_PROFILE_BYTES, saveProfile, TOP_FLAG, topOf } from './profile-output.js';
import { findTask, selectsTask, TASK_FLAGS, type TaskFlags } from './task-target.js';

export const TARGET_FLAGS = {
  ...CLIENT_FLAGS,
  'node-id': { kind: 'string', value: 'node id or prefix', usage: 'the client node with this ID, prefix or name' },
  'server-id': { kind: 'string', value: 'member name', usage: 'the server with this name or ID, or leader' },
  o: {
    kind: 'string',
    value: 'file',
    usage: 'file to write; by default named after kind and time, in the current directory',
  },
} as const;
const STACK_FLAGS = {
  ...TARGET_FLAGS,
  format: {
    kind: 'string',
    oneOf: PROFILE_FORMATS,
    usage: 'pprof, collapsed, speedscope or html; for new CPU profiles of agents also cpuprofile',
  },
  top: TOP_FLAG,
} as const;
const SECONDS_FLAG = { kind: 'int', usage: 'duration of the capture; default 1' } as const;
const TASK_SECONDS = 5;

interface OutputFlags {
  readonly o?: string;
  readonly format?: string;
  readonly top?: number;
}

interface Target {
  readonly 'node-id'?: string | undefined;
  readonly 'server-id'?: string | undefined;
}

export const profileCpu = defineCommand({
  flags: {
    ...STACK_FLAGS,
    ...TASK_FLAGS,
    seconds: { kind: 'int', usage: `duration of the capture; default 1, or ${TASK_SECONDS} for a task` },
    since: { kind: 'string', usage: 'profile the recent past, such as 5m; requires profiling.history on the agent' },
  },
  takes: '',
  help: 'Saves a CPU profile of an agent, or of a task of the node driver, and shows its top functions.',
  run: async ({ flags, io }) => {
    if (selectsTask(flags)) return saveTaskStacks('cpu', flags, io.writeOut, createCommandClient({ flags, io }));
    const { since } = flags;
    if (since !== undefined && flags.seconds !== undefined) {
      throw new UsageError('-since cannot be used with -seconds');
    }
    const time: RequestParameters =
      since === undefined ? { seconds: secondsOf(flags) } : { since: durationOf('-since', since) };
    const client = createCommandClient({ flags, io });
    return saveStacks('cpu', flags, io.writeOut, async (extra) =>
      download(client, 'profile', flags, { ...time, ...extra }),
    );
  },
});

export const profileHeap = defineCommand({
  flags: {
    ...STACK_FLAGS,
    ...TASK_FLAGS,
    seconds: { kind: 'int', usage: `for a task: duration of the capture; default ${TASK_SECONDS}` },
  },
  takes: '',
  help: 'Saves a heap profile of an agent, or of a task of the node driver, and shows its top functions. That of a task has the objects that it allocates during the capture and keeps.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    if (selectsTask(flags)) return saveTaskStacks('heap', flags, io.writeOut, client);
    if (flags.seconds !== undefined) throw new UsageError('-seconds needs -job or -alloc');
    return saveStacks('heap', flags, io.writeOut, async (extra) => download(client, 'heap', flags, extra));
  },
});

/** Profiles of the current state, by their names in the API. */
export const lookupProfile = (name: string) =>
  defineCommand({
    flags: STACK_FLAGS,
    takes: '',
    help: `Saves the profile "${name}" of an agent and shows its top functions.`,
    run: async ({ flags, io }) => {
      const client = createCommandClient({ flags, io });
      return saveStacks(name, flags, io.writeOut, async (extra) => download(client, name, flags, extra));
    },
  });

export const profileAllocs = defineCommand({
  flags: { ...STACK_FLAGS, seconds: { kind: 'int', usage: 'capture all allocations of this time, including garbage' } },
  takes: '',
  help: 'Saves the profile "allocs" of an agent and shows its top functions. Without -seconds, it has only live objects.',
  run: async ({ flags, io }) => {
    const time: RequestParameters = flags.seconds === undefined ? {} : { duration: `${secondsOf(flags)}s` };
    const client = createCommandClient({ flags, io });
    return saveStacks('allocs', flags, io.writeOut, async (extra) =>
      download(client, 'allocs', flags, { ...time, ...extra }),
    );
  },
});

export const profileTrace = defineCommand({
  flags: { ...TARGET_FLAGS, seconds: SECONDS_FLAG },
  takes: '',
  help: 'Saves a trace of an agent for ui.perfetto.dev or chrome://tracing.',
  run: async ({ flags, io }) => {
    const file = flags.o ?? datedName('steppe-trace', '.json');
    await requireNewFile(file);
    const client = createCommandClient({ flags, io });
    await saveProfile(file, await download(client, 'trace', flags, { seconds: secondsOf(flags) }));
    io.writeOut(`Trace written to ${file}\n`);
    return 0;
  },
});

function saveTaskStacks(
  kind: 'cpu' | 'heap',
  flags: TaskFlags & OutputFlags & { readonly seconds?: number },
  writeOut: (text: string) => void,
  client: ApiClient,
): Promise<number> {
  const format = flags.format ?? PROFILE_FORMATS.find((each) => flags.o?.endsWith(FILE_EXTENSIONS[each])) ?? 'pprof';
  if (format === 'cpuprofile') throw new UsageError('-format=cpuprofile is not available for tasks');
  const seconds = secondsOf({ seconds: flags.seconds ?? TASK_SECONDS });
  return saveStacks(kind, { ...flags, format }, writeOut, async () => {
    const { alloc, task } = await findTask(client, flags);
    const subject = kind === 'cpu' ? 'the CPU' : 'new heap objects';
    writeOut(`Profiling ${subject} of task ${goQuote(task)} in allocation ${alloc.ID.slice(0, 8)} for ${seconds}s\n`);
    const query = { id: alloc.ID, ...inNamespace(alloc.Namespace), task, kind, seconds };
    const bytes = await readProfile(client, '/v1/client/allocation/{id}/profile', query);
    const { durationMs } = decodePprof(bytes);
    if (durationMs < Number(seconds) * 1_000) {
      writeOut('The capture ended early, to stay within the limits on its size and on the memory of the task\n');
    }
    return bytes;
  });
}

async function saveStacks(
  kind: string,
  flags: OutputFlags,
  writeOut: (text: string) => void,
  fetchProfile: (query: RequestParameters) => Promise<Buffer>,
): Promise<number> {
  const format = formatOf(flags.format);
  const top = topOf(flags);
  const file = flags.o ?? datedName(`steppe-${kind}`, FILE_EXTENSIONS[format]);
  // Checks the file before the capture, which takes time.
  await requireNewFile(file);
  if (format === 'cpuprofile') {
    // This format contains the samples in order, unlike pprof, so only the agent can produce it.
    await saveProfile(file, await fetchProfile({ format }));
    writeOut(`Profile written to ${file}\n`);
    return 0;
  }
  const bytes = await fetchProfile({});
  const profile = decodePprof(bytes);
  await saveProfile(file, format === 'pprof' ? bytes : (await formatProfile(profile, format, kind)).bytes);
  writeOut(`Profile written to ${file}\n`);
  if (top > 0) writeOut(`\n${profileTable(profile, top)}`);
  return 0;
}

async function download(client: ApiClient, name: string, target: Target, query: RequestParameters): Promise<Buffer> {
  const nodeId = await resolveNodeId(client, target['node-id'] ?? '');
  const agent = { node_id: nodeId, server_id: target['server-id'] ?? '' };
  return readProfile(client, '/v1/agent/pprof/{rest}', { rest: name, ...agent, ...query });
}

const readProfile = (client: ApiClient, path: string, query: RequestParameters): Promise<Buffer> =>
  withErrorPrefix('Error taking profile: ', async () =>
    readBody((await client.download(path, query)).body, MAX_PROFILE_BYTES),
  );

function secondsOf({ seconds = 1 }: { readonly seconds?: number }): string {
  if (seconds < 1) throw new UsageError(`-seconds must be at least 1, got ${seconds}`);
  return `${seconds}`;
}

/** Validates the duration here, so that the error shows the flag and its value. */
function durationOf(flag: string, text: string): string {
  try {
    parseGoDuration(text);
    return text;
  } catch (error) {
    throw new UsageError(`${flag}: ${errorMessage(error)}`, { cause: error });
  }
}

function formatOf(text: string | undefined): ProfileFormat {
  try {
    return parseProfileFormat(text ?? 'pprof');
  } catch (error) {
    throw new UsageError(`-format: ${errorMessage(error)}`, { cause: error });
  }
}
