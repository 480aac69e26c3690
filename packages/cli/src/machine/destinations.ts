import { isSshDestination } from '@steppe/domain/internal';
import { captureProgram, mapLimit } from '@steppe/runtime/internal';
import { readMachines } from '@steppe/setup/internal';
import { errorMessage, type FlagValues } from '@steppe/values';
import { joinHostPort, unbracketHost } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { addressesOf, type RegionMachine } from './inventory.js';
import type { SSH_FLAGS } from './machines.js';
import { sshArguments } from './remote-shell.js';

export interface Workstation {
  readonly flags: FlagValues<typeof SSH_FLAGS>;
  readonly io: CliIo;
}

/** What this workstation passes to `ssh`, and the user, host and port that its configuration makes of that. */
export interface Destination {
  readonly given: string;
  readonly login: string;
}

/** Connects to nothing. @throws UsageError unless the text is a destination */
export async function resolveDestination(given: string, { flags, io }: Workstation): Promise<Destination> {
  const args = ['-G', ...sshArguments(given, flags['ssh-option'] ?? [])];
  const result = await captureProgram('ssh', args, { env: io.environment, timeoutMs: 30_000 }).catch(() => undefined);
  const lines = (result?.stdout.toString() ?? '').split(/\r?\n/);
  const [user, host, port = '22'] = ['user ', 'hostname ', 'port '].map((key) =>
    lines.find((line) => line.startsWith(key))?.slice(key.length),
  );
  const login = user && host ? `${user}@${joinHostPort(host, port)}` : '';
  return { given, login: isSshDestination(login) ? login : given };
}

/** The destinations in the saved connection, which this workstation has used. */
export const readOwnDestinations = (workstation: Workstation): Promise<readonly Destination[]> =>
  mapLimit(readMachines(workstation.io.environment).filter(isSshDestination), 8, (given) =>
    resolveDestination(given, workstation),
  );

const endpointOf = (login: string): string => login.slice(login.lastIndexOf('@') + 1);

export const hostOf = (login: string): string => unbracketHost(endpointOf(login).replace(/:\d+$/, ''));

/** Each person may log in as another user. */
export const leadsTo = ({ login }: Destination, machine: RegionMachine): boolean =>
  machine.record?.Login
    ? endpointOf(machine.record.Login) === endpointOf(login)
    : addressesOf(machine).includes(hostOf(login));

/** A stored destination may be an alias that this workstation lacks, or has for another host. */
export async function chooseDestination(
  machine: RegionMachine,
  own: readonly Destination[],
  workstation: Workstation,
): Promise<string | undefined> {
  const used = own.findLast((each) => leadsTo(each, machine));
  if (used !== undefined) return used.given;
  const { Destination: stored = '', Login: login = '' } = machine.record ?? {};
  if (isSshDestination(stored) && leadsTo(await resolveDestination(stored, workstation), machine)) return stored;
  return [login, stored].find(isSshDestination);
}

/** Without the advice for new machines. `ssh` has printed the cause itself. */
export const describeLoginFailure = (error: unknown): string => errorMessage(error).split('\n')[0] ?? '';
