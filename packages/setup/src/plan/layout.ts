import type { AgentRole } from '@steppe/certificates/internal';
import { userDirectory, type Environment } from '@steppe/runtime/internal';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { refusal } from '../errors.js';

/** The files in `keysDir`. */
export const KEY_FILES = {
  record: 'setup.json',
  ca: 'ca.pem',
  key: 'key.pem',
  caKey: 'ca-key.pem',
  stateSecret: 'state-secret',
  token: 'management.token',
  /** The management token, until the servers have accepted it. */
  pendingToken: 'management.token.pending',
  /** The ID of the backup that the server was set up from: before and after its state is restored. */
  pendingRestore: 'restored-backup.pending',
  restored: 'restored-backup',
  /** Exists until the first `join` has finished. */
  pendingJoin: 'join.pending',
} as const;

/** The paths of one agent. */
export interface Layout extends Readonly<Record<keyof typeof KEY_FILES, string>> {
  readonly role: AgentRole;
  /** Whether these are the paths that the systemd units expect. */
  readonly isSystem: boolean;
  readonly configDir: string;
  readonly config: string;
  /** Has all that cannot be created again. It appears at once and complete, before any other file. */
  readonly keysDir: string;
  readonly dataDir: string;
  /** In the data directory, which is the only one that the agent can write to under systemd. */
  readonly certificate: string;
  /** Client agents update theirs when they renew the certificate. */
  readonly trustedCas: string;
  readonly introductionToken: string;
  /** Keeps strangers from bootstrapping ACLs between the server's start and `init`. */
  readonly bootstrapDigest: string;
  readonly log: string;
  readonly pid: string;
}

interface User {
  readonly uid: number;
  readonly environment: Environment;
}

/** @param dir - the value of `-dir`. @throws SETUP_REFUSED */
export function layoutOf(role: AgentRole, dir: string | undefined, user: User): Layout {
  const name = role === 'server' ? 'server' : 'worker';
  const [configDir, dataDir] = directoriesOf(name, dir, user);
  if (configDir === undefined || dataDir === undefined) {
    throw refusal({ cause: 'There is no directory for the files.', remedy: 'Set HOME, or name one with -dir.' });
  }
  if (/[\p{Cc}"\\]|\$\{/u.test(configDir + dataDir)) {
    throw refusal({
      cause: `A configuration file cannot name the directory ${JSON.stringify(dataDir)}.`,
      remedy: 'Choose one without quotes, backslashes, control characters and "${", with -dir.',
    });
  }
  const keysDir = join(configDir, `${name}-keys`);
  const keys = Object.entries(KEY_FILES).map(([key, file]) => [key, join(keysDir, file)]);
  return {
    ...(Object.fromEntries(keys) as Record<keyof typeof KEY_FILES, string>),
    role,
    isSystem: dir === undefined && user.uid === 0,
    configDir,
    config: join(configDir, `${name}.hcl`),
    keysDir,
    dataDir,
    certificate: join(dataDir, 'agent-cert.pem'),
    trustedCas: role === 'server' ? join(keysDir, KEY_FILES.ca) : join(dataDir, 'agent-ca.pem'),
    introductionToken: join(dataDir, 'client', 'intro_token.jwt'),
    bootstrapDigest: join(dataDir, 'acl-bootstrap-digest'),
    log: join(dataDir, 'agent.log'),
    pid: join(dataDir, 'agent.pid'),
  };
}

function directoriesOf(name: string, dir: string | undefined, { uid, environment }: User): (string | undefined)[] {
  if (dir !== undefined) return dir === '' ? [] : [resolve(dir), resolve(dir, `${name}-data`)];
  if (uid === 0) return ['/etc/steppe', name === 'server' ? '/var/lib/steppe' : '/var/lib/steppe-worker'];
  const data = userDirectory('XDG_DATA_HOME', environment);
  return [userDirectory('XDG_CONFIG_HOME', environment), data && join(data, name)];
}

/** The command that has begun to set up the agent with these keys, and has not finished. */
export function findUnfinishedCommand(keysDir: string): 'init -restore' | 'init' | 'join' | undefined {
  const has = (name: keyof typeof KEY_FILES): boolean => existsSync(join(keysDir, KEY_FILES[name]));
  if (has('pendingToken')) return has('pendingRestore') ? 'init -restore' : 'init';
  return has('pendingJoin') ? 'join' : undefined;
}
