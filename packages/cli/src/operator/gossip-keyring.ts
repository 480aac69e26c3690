import { deriveClientKey } from '@steppe/rpc/internal';
import { errorMessage, Secret } from '@steppe/values';
import { randomBytes } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError, type Command } from '../shared/command.js';

const KEYRING = '/v1/agent/keyring/{rest}';
const KEY_BYTES = 32;

/** `operator gossip keyring generate`; needs no agent. */
export const keyringGenerate = defineCommand({
  flags: {},
  takes: '',
  help: 'Prints a new gossip encryption key.',
  run: async ({ io }) => {
    io.writeOut(`${randomBytes(KEY_BYTES).toString('base64')}\n`);
    return 0;
  },
});

/** Not in Nomad. With an argument, it needs no agent. */
export const keyringClientKey = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '[<key>]',
  help: 'Prints the value of client.key for client agents. It is derived from the given gossip encryption key ("-" reads it from standard input), or else from all keys installed in the pool.',
  run: async ({ flags, args: [given], io }) => {
    const installed = async (): Promise<readonly string[]> =>
      Object.keys((await createCommandClient({ flags, io }).get(KEYRING, { rest: 'list' })).Keys ?? {});
    const keys = given === undefined ? await withError(installed) : [given === '-' ? await text(io.input()) : given];
    if (keys.length === 0) throw new Error('The pool has no gossip encryption key');
    io.writeOut(`${keys.map((key) => clientKeyOf(key.trim())).join(',')}\n`);
    return 0;
  },
});

export const keyringList = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Lists the gossip encryption keys installed in the pool.',
  run: async ({ flags, io }) => {
    io.writeOut('Gathering installed encryption keys...\n');
    const { Keys } = await withError(() => createCommandClient({ flags, io }).get(KEYRING, { rest: 'list' }));
    io.writeOut(['Key', ...Object.keys(Keys ?? {})].map((line) => `${line}\n`).join(''));
    return 0;
  },
});

export const keyringInstall = change('install', 'Installs a new gossip encryption key in the pool.', {
  announce: 'Installing new gossip encryption key...',
});

export const keyringUse = change('use', 'Makes an installed key the primary key, which encrypts the pool’s gossip.', {
  announce: 'Changing primary gossip encryption key...',
});

export const keyringRemove = change('remove', 'Removes a gossip encryption key that is not in use from the pool.', {
  announce: 'Removing gossip encryption key...',
});

/** Not in Nomad: replaces the key in an order that disconnects no member. */
export const keyringRotate = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '[<key>]',
  help: 'Replaces the gossip encryption key of the pool: installs the new key, switches to it and removes all other keys, checking all members in between. Without TLS, it is refused until all nodes have the client key of the new key.',
  run: async ({ flags, args, io }) => {
    const key = args[0] ?? randomBytes(KEY_BYTES).toString('base64');
    io.writeOut('Rotating the gossip encryption key...\n');
    const { NumNodes } = await withError(() =>
      createCommandClient({ flags, io }).put(KEYRING, { rest: 'rotate' }, { Key: key }),
    );
    io.writeOut(`All ${NumNodes} members use the new key:\n${key}\n`);
    io.writeError(
      'Set server.encrypt to this key in the configuration of every server: a new server cannot join with the old one.\n',
    );
    return 0;
  },
});

function change(
  operation: 'install' | 'use' | 'remove',
  help: string,
  { announce }: { readonly announce: string },
): Command {
  return defineCommand({
    flags: CLIENT_FLAGS,
    takes: '<key>',
    help,
    run: async ({ flags, args, io }) => {
      const [key] = args;
      if (key === undefined) throw new UsageError('This command takes one argument: <key>');
      io.writeOut(`${announce}\n`);
      await withError(() => createCommandClient({ flags, io }).put(KEYRING, { rest: operation }, { Key: key }));
      return 0;
    },
  });
}

function clientKeyOf(key: string): string {
  const bytes = Buffer.from(key, 'base64');
  if (bytes.toString('base64').length !== key.length || ![16, 24, 32].includes(bytes.length)) {
    throw new Error('Invalid gossip encryption key: it must be 16, 24 or 32 bytes in base64');
  }
  return deriveClientKey(new Secret(key)).reveal();
}

async function withError<T>(operation: () => Promise<T>): Promise<T> {
  try {
    return await operation();
  } catch (error) {
    throw new Error(`error: ${errorMessage(error)}`, { cause: error });
  }
}
