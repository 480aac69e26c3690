import type { ApiClient, RootKeyMeta } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { errorMessage, goQuote, msToNanoseconds, parseGoDuration } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { timeText } from '../variable/variable-output.js';

const KEYS = '/v1/operator/keyring/keys';
const SHORT_ID = 8;
const VERBOSE = { verbose: { kind: 'bool', usage: 'show full IDs' } } as const;

const keyTable = (keys: readonly RootKeyMeta[], isVerbose: boolean): string => {
  const rows = keys.map(({ KeyID, State, CreateTime, PublishTime }) => [
    isVerbose ? KeyID : KeyID.slice(0, SHORT_ID),
    State,
    timeText(CreateTime),
    PublishTime > 0 ? timeText(PublishTime) : '<none>',
  ]);
  return `${formatColumns([['Key', 'State', 'Create Time', 'Publish Time'], ...rows])}\n`;
};

const readKeys = async (client: ApiClient): Promise<readonly RootKeyMeta[]> =>
  await withErrorPrefix('error: ', () => client.get(KEYS));

export const rootKeyList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...VERBOSE },
  takes: '',
  help: 'Lists the root keys, which encrypt variables and sign workload identities.',
  run: async ({ flags, io }) => {
    io.writeOut(keyTable(await readKeys(createCommandClient({ flags, io })), flags.verbose === true));
    return 0;
  },
});

export const rootKeyRotate = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...VERBOSE,
    full: { kind: 'bool', usage: 'rekey all variables with the new key, in the background' },
    now: { kind: 'bool', usage: 'activate the new key immediately (the default)' },
    prepublish: {
      kind: 'string',
      value: 'duration',
      usage: 'publish the new key now, and activate it after this duration, so that token verifiers can fetch it first',
    },
  },
  takes: '',
  help: 'Creates a new root key. Old keys are kept while they are in use.',
  run: async ({ flags, io }) => {
    const query = {
      ...(flags.full === true ? { full: true } : {}),
      ...(flags.prepublish === undefined ? {} : { publish_time: timeAfter(flags.prepublish) }),
    };
    const { Key: key } = await withErrorPrefix('error: ', () =>
      createCommandClient({ flags, io }).put('/v1/operator/keyring/rotate', query),
    );
    io.writeOut(keyTable([key], flags.verbose === true));
    return 0;
  },
});

/** Unix nanoseconds. @throws UsageError */
function timeAfter(duration: string): bigint {
  try {
    return msToNanoseconds(new SystemClock().now()) + parseGoDuration(duration);
  } catch (error) {
    throw new UsageError(`-prepublish: ${errorMessage(error)}`, { cause: error });
  }
}

export const rootKeyRemove = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    force: { kind: 'bool', usage: 'remove the key even if it signed the identities of running tasks' },
  },
  takes: '<key id or prefix>',
  help: 'Removes an inactive root key that no variable uses.',
  run: async ({ flags, args, io }) => {
    const [given] = args;
    if (given === undefined) throw new UsageError('This command requires one argument: <key ID>');
    const client = createCommandClient({ flags, io });
    const found = (await readKeys(client)).map(({ KeyID }) => KeyID).filter((id) => id.startsWith(given));
    const [id] = found;
    if (id === undefined) throw new Error(`No encryption key(s) with prefix or ID ${goQuote(given)} found`);
    if (found.length > 1) throw new Error(`Prefix ${goQuote(given)} matches several keys: ${found.join(', ')}`);
    await withErrorPrefix('error: ', () =>
      client.delete('/v1/operator/keyring/key/{id}', { id, ...(flags.force === true ? { force: true } : {}) }),
    );
    io.writeOut(`Removed encryption key ${id}\n`);
    return 0;
  },
});
