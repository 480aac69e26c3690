// Runs the watcher in the foreground for `steppe doctor -watch`, with its state in a local file.
import type { ConnectionOptions } from '@steppe/api/node';
import { createDelivery, digest, notificationText, watchRegion } from '@steppe/operations/alerts/internal';
import { collectMachineFacts, type DoctorProgram, type Installation } from '@steppe/operations/diagnosis/internal';
import { SystemClock } from '@steppe/runtime';
import { makeDirectoryDurably, replaceFile, userDirectory } from '@steppe/runtime/internal';
import type { FlagValues } from '@steppe/values';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readReceiver, type RECEIVER_FLAGS } from '../notifications/receiver-flags.js';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, UsageError, type CLIENT_FLAGS } from '../shared/command.js';
import { untilInterrupted } from '../shared/until-interrupted.js';

interface WatchCommand {
  readonly flags: FlagValues<typeof CLIENT_FLAGS & typeof RECEIVER_FLAGS>;
  readonly io: CliIo;
  readonly program: DoctorProgram;
  readonly installations: readonly Installation[];
  readonly skip: ReadonlySet<string>;
  readonly connect: () => Promise<ConnectionOptions>;
}

export async function runWatch({ flags, io, program, installations, skip, connect }: WatchCommand): Promise<void> {
  const clock = new SystemClock();
  const receiver = await readReceiver(flags, io);
  const { send, ping } = createDelivery(receiver, clock);
  const directory = userDirectory('XDG_DATA_HOME', io.environment);
  if (directory === undefined)
    throw new UsageError('-watch needs a directory for its state: set HOME or XDG_DATA_HOME');
  await makeDirectoryDurably(directory);
  // Each combination of region and receiver has its own state, because each receiver must get all alerts.
  const { address, region } = connectionOf({ flags, io: { environment: io.environment } });
  const file = join(directory, `watch-${digest(address, region, receiver.webhook ?? '')}.json`);
  const caller = { program: withCachedEtcd(program), environment: io.environment };
  const connection = await connect();
  io.writeError(`Watching the region. The state of its alerts is kept in ${file}.\n`);
  await untilInterrupted(io, (signal) =>
    watchRegion({
      connection,
      reconnect: connect,
      store: {
        load: async () => (existsSync(file) ? readFileSync(file, 'utf8') : undefined),
        save: (text) => replaceFile(file, text),
      },
      send:
        send ??
        (async (notification) => io.writeOut(`${new Date().toISOString()} ${notificationText(notification)}\n\n`)),
      ping,
      inspectMachine: (deadline) => collectMachineFacts(installations, caller, deadline),
      warn: (line) => io.writeError(`Warning: the watcher: ${line}\n`),
      signal,
      clock,
      skip,
    }),
  );
}

/** Caches a successful search for etcd, so that the watcher does not start that program at every poll. */
function withCachedEtcd({ name, findEtcd }: DoctorProgram): DoctorProgram {
  let found: unknown;
  return { name, ...(findEtcd && { findEtcd: async (...args) => (found ??= await findEtcd(...args)) }) };
}
