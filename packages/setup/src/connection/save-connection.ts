import { caPin, certificatesIn, issuerIn, pinnedCa } from '@steppe/certificates/internal';
import { errorMessage } from '@steppe/values';
import type { Environment } from '@steppe/runtime/internal';
import type { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { asUser } from '../machine/as-user.js';
import { replaceFile } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import type { Layout } from '../plan/layout.js';
import {
  connectionFile,
  makeUserDirectory,
  readFields,
  requireConnectionFile,
  writeFields,
} from './connection-file.js';
import type { PortableConnection } from './replace-connection.js';
import { savedConnection } from './saved-connection.js';

/** A connection to the agent on this machine. Users get a copy of the CA, because they may not be able to read the agent's. */
interface Connection extends PortableConnection {
  readonly layout: Layout;
}

const CA_FILE = 'connection-ca.pem';

/**
 * Saves a connection for the user, and under sudo also for the invoking one. An existing connection is kept.
 * @returns whether the command line of this user now reaches the cluster
 */
export function saveConnection(connection: Connection, host: SetupHost): boolean {
  return saveForUsers(host, (environment) => saveForUser(environment, connection, host));
}

/** How the API of an agent on this machine has changed. */
interface Change {
  readonly formerAddresses: readonly string[];
  readonly address: string;
  /** All CAs that the region is known to have had, in PEM. */
  readonly knownCas: string;
  /** The agent's certificates. Their chain shows the CAs that recent rotations have replaced. */
  readonly chain: string;
  /** The current CAs; empty if they are not known. */
  readonly ca: string;
}

/** Gives the saved connections of a region the new address of a machine, and the current CAs. They keep their tokens. */
export function updateConnection(change: Change, host: SetupHost): void {
  const { formerAddresses, address, knownCas, chain, ca } = change;
  saveForUsers(host, (environment) => {
    const [file, saved] = [connectionFile(environment), savedConnection(environment)];
    if (file === undefined || saved === undefined || saved.caCert === '') return false;
    const [text, trusted] = [readFileSync(file, 'utf8'), readFileSync(saved.caCert, 'utf8')];
    const isTrusted = (each: X509Certificate): boolean => pinnedCa(trusted, caPin(String(each))) !== undefined;
    const isOfRegion = certificatesIn(knownCas).some(isTrusted) || issuerIn(trusted, chain) !== undefined;
    // Without a token, a connection to this very agent has nothing to give away to another region.
    if (!isOfRegion && !(saved.token === '' && formerAddresses.includes(saved.address))) return false;
    const lacksCa =
      saved.caCert.startsWith(join(dirname(file), 'connection-ca.')) && !certificatesIn(ca).every(isTrusted);
    const moved = formerAddresses.reduce((each, former) => each.replaceAll(`"${former}"`, `"${address}"`), text);
    if (lacksCa) replaceFile(saved.caCert, ca, 0o644, statSync(dirname(file)));
    if (moved !== text) replaceFile(file, moved, 0o600, statSync(dirname(file)));
    if (lacksCa || moved !== text) host.print(`Updated the connection in ${file}.`);
    return true;
  });
}

/**
 * Deletes the saved connections to an agent that is gone, unless they have a token.
 * @param keep - is called with the file of each connection that has a token, with the rights of that file's user, and
 * returns the path at which the file is kept
 * @returns the paths of the kept files
 */
export function forgetConnection(
  address: string,
  host: SetupHost,
  keep = (file: string): string => file,
): readonly string[] {
  const kept: string[] = [];
  saveForUsers(host, (environment) => {
    const [file, saved] = [connectionFile(environment), savedConnection(environment)];
    if (file === undefined || saved?.address !== address) return false;
    if (saved.token === '') deleteConnection(file);
    else kept.push(keep(file));
    return true;
  });
  return kept;
}

/** The CA stays if a replaced connection, which was kept beside this one, needs it. */
function deleteConnection(file: string): void {
  const directory = dirname(file);
  rmSync(file);
  const isCaUsed = readdirSync(directory)
    .filter((name) => /^connection\..*json$/.test(name))
    .some((name) => readFileSync(join(directory, name), 'utf8').includes(CA_FILE));
  if (!isCaUsed) rmSync(join(directory, CA_FILE), { force: true });
}

function saveForUsers(host: SetupHost, write: (environment: Environment) => boolean): boolean {
  const { environment, uid } = host;
  const save = (of: Environment): boolean => {
    try {
      return write(of);
    } catch (error) {
      host.warn(`The connection was not saved. ${errorMessage(error)}`);
      return false;
    }
  };
  const [user = 0, group = 0] = [environment['SUDO_UID'], environment['SUDO_GID']].map(Number);
  if (uid !== 0 || !(user > 0 && group >= 0)) return save(environment);
  // With the user's own rights, links in their home cannot lead root's writes elsewhere.
  const invoker = asUser(user, group, () => {
    const home = homeOfUser();
    // Some configurations of sudo keep the user's variables.
    const isShared = home !== undefined && connectionFile(environment)?.startsWith(`${home}/`) === true;
    return { isShared, isSaved: home !== undefined && save(isShared ? environment : { HOME: home }) };
  });
  return invoker.isShared ? invoker.isSaved : save(environment);
}

function saveForUser(environment: Environment, { ca, layout, ...connection }: Connection, host: SetupHost): boolean {
  const file = requireConnectionFile(environment);
  const serversFile = layout.role === 'server' ? join(layout.dataDir, 'server-urls') : undefined;
  const earlier = savedConnection(environment);
  if (earlier !== undefined) {
    const isSame = earlier.caCert !== '' && pinnedCa(readFileSync(earlier.caCert, 'utf8'), caPin(ca)) !== undefined;
    if (!isSame) {
      throw new Error(
        `${file} is for another cluster, or has an outdated CA. To replace it, delete it and repeat this command.`,
      );
    }
    if (connection.token !== '' && earlier.token !== connection.token) {
      host.warn(`${file} has another token, and was kept. To replace it, delete it and repeat this command.`);
    }
    const fields = readFields(file);
    if (serversFile !== undefined && fields['serversFile'] === undefined) writeFields(file, { ...fields, serversFile });
    return true;
  }
  makeUserDirectory(dirname(file));
  replaceFile(join(dirname(file), CA_FILE), ca, 0o644, statSync(dirname(file)));
  writeFields(file, { ...connection, caCert: CA_FILE, serversFile });
  host.print(`Saved the connection for the command line in ${file}.`);
  return true;
}

/** Returns the home directory of the effective user, or `undefined` if that user has no account. */
function homeOfUser(): string | undefined {
  try {
    return userInfo().homedir;
  } catch {
    return undefined;
  }
}
