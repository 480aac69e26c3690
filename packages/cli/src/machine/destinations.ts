import { captureProgram, mapLimit } from '@steppe/runtime/internal';
import { readMachines } from '@steppe/setup/internal';
import { errorMessage, type FlagValues } from '@steppe/values';
import { isSshDestination, joinHostPort, unbracketHost } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { addressesOf, type RegionMachine } from './inventory.js';
import type { SSH_FLAGS } from './machines.js';
import { sshArguments } from './remote-shell.js';

/** The number of `ssh -G` processes that run at once. */
export const PARALLEL_LOOKUPS = 8;

export interface Workstation {
  readonly flags: FlagValues<typeof SSH_FLAGS>;
  readonly io: CliIo;
}

/** An SSH destination as the user gives it, and the `user@host:port` to which the SSH configuration resolves it. */
export interface Destination {
  readonly given: string;
  readonly login: string;
}

/**
 * Resolves a destination with `ssh -G`, which opens no connection.
 * @throws UsageError if the text is not a destination
 */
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

/** Resolves the destinations that this workstation has used, which the saved connection lists. */
export const readOwnDestinations = (workstation: Workstation): Promise<readonly Destination[]> =>
  mapLimit(readMachines(workstation.io.environment).filter(isSshDestination), PARALLEL_LOOKUPS, (given) =>
    resolveDestination(given, workstation),
  );

const endpointOf = (login: string): string => login.slice(login.lastIndexOf('@') + 1);

export const hostOf = (login: string): string => unbracketHost(endpointOf(login).replace(/:\d+$/, ''));

/** Whether a destination points to a machine. The user name is ignored, because each operator may have their own. */
export const leadsTo = ({ login }: Destination, machine: RegionMachine): boolean =>
  machine.record?.Login
    ? endpointOf(machine.record.Login) === endpointOf(login)
    : addressesOf(machine).includes(hostOf(login));

/**
 * Chooses the SSH destination of a machine. This workstation's own destinations are preferred, because the one in the
 * region's record may be an alias that is unknown here, or that means another host.
 */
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

/** Returns the first line of the error, without the advice for new machines. `ssh` has already printed the cause. */
export const describeLoginFailure = (error: unknown): string => errorMessage(error).split('\n')[0] ?? '';
