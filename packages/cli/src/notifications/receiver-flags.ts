import { FORMAT_NAMES, type Receiver } from '@steppe/operations/alerts/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { readSecret } from '../shared/read-input.js';

export const RECEIVER_FLAGS = {
  webhook: { kind: 'string', value: 'url', usage: 'address that gets the messages; default STEPPE_WEBHOOK' },
  'webhook-file': { kind: 'string', value: 'file', usage: 'file with that address, or - for standard input' },
  format: { kind: 'string', usage: `${FORMAT_NAMES.join(', ')}; default by the host of the webhook, or else json` },
  ping: { kind: 'string', value: 'url', usage: 'address that gets a request every minute; default STEPPE_PING' },
  'ping-file': { kind: 'string', value: 'file', usage: 'file with that address, or - for standard input' },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof RECEIVER_FLAGS>;

const MAX_ADDRESS = 4_096;

/** Reads the receiver from flags, files and the environment. Errors quote no address, because addresses are secrets. */
export async function readReceiver(flags: Flags, io: CliIo): Promise<Receiver> {
  const format = FORMAT_NAMES.find((name) => name === flags.format);
  if (format !== flags.format) throw new UsageError(`-format must be one of ${FORMAT_NAMES.join(', ')}`);
  return { webhook: await readAddress('webhook', flags, io), format, ping: await readAddress('ping', flags, io) };
}

async function readAddress(name: 'webhook' | 'ping', flags: Flags, io: CliIo): Promise<string | undefined> {
  const [given, file, variable] = [flags[name], flags[`${name}-file`], `STEPPE_${name.toUpperCase()}`];
  if (given !== undefined && file !== undefined) throw new UsageError(`Pass only one of -${name} and -${name}-file`);
  const text = file === undefined ? (given ?? (io.environment[variable] || undefined)) : await readSecret(file, io);
  if (text === undefined || given === '') return text;
  if (text.length <= MAX_ADDRESS && /^https?:\/\/\S+$/i.test(text) && URL.canParse(text)) return text;
  const source = file === undefined ? (given === undefined ? variable : `-${name}`) : `The content of -${name}-file`;
  throw new UsageError(`${source} must be one address that starts with https:// or http://`);
}
