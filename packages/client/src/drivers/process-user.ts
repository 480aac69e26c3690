import { captureProgram, withoutServiceVariables } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { userInfo } from 'node:os';
import { SYSTEM_PATH, withLocalFirst } from '../host/system-tools.js';
import { deniedIdOf, type DeniedIds } from './denied-ids.js';
import type { DriverConfig } from './driver-config.js';
import type { TaskStart } from './task-driver.js';

/** User and groups that a process switches to. */
export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  /** Ids of all groups. */
  readonly groups: readonly number[];
}

type Asked = Pick<TaskStart, 'user'>;

function ownName(): string {
  try {
    return userInfo().username;
  } catch {
    // An agent in a container may run as a user id without a name.
    return `${process.getuid?.()}`;
  }
}

const isOwnUser = ({ user }: Asked): boolean => ['', `${process.getuid?.()}`, ownName()].includes(user);

/** For drivers whose tasks always run as the agent's user. @throws DRIVER_CONFIG_INVALID for any other user */
export function requireOwnUser(task: Asked, config: DriverConfig): void {
  if (isOwnUser(task)) return;
  throw config.refusedUser(`user must be the agent's user, ${ownName()}, got ${JSON.stringify(task.user)}`);
}

/**
 * Returns the user to run a task as; `undefined` for the agent's own user. Rejects with DRIVER_CONFIG_INVALID if the
 * user does not exist or is denied on this node, or if the agent may not start processes as other users.
 */
export async function resolveProcessUser(
  task: Asked,
  config: DriverConfig,
  denied: DeniedIds = { users: '', groups: '' },
): Promise<ProcessUser | undefined> {
  const user = await resolveTaskUser(task, config);
  const own = { uid: process.getuid?.() ?? Number.NaN, groups: process.getgroups?.() ?? [] };
  const problem = deniedIdOf(user ?? own, denied);
  if (problem !== undefined) throw config.refusedUser(problem);
  return user;
}

async function resolveTaskUser(task: Asked, config: DriverConfig): Promise<ProcessUser | undefined> {
  if (isOwnUser(task)) return undefined;
  const name = JSON.stringify(task.user);
  if (process.getuid?.() !== 0) {
    const needed = `only an agent that runs as root can start tasks as other users`;
    throw config.refusedUser(`user must be the agent's user, ${ownName()}, got ${name}: ${needed}`);
  }
  try {
    const user = await findUser(task.user);
    if (user !== undefined) return user;
  } catch (error) {
    throw config.refusedUser(`user ${name} cannot be looked up: ${errorMessage(error)}`);
  }
  throw config.refusedUser(`there is no user ${name} on this node`);
}

/**
 * Looks up a user by name or id, with the system's `id` program, which also knows users from directory services.
 * @returns `undefined` if there is none. @throws an `Error` without that program
 */
export function findUser(user: string): Promise<ProcessUser | undefined> {
  const lookup = lookups.get(user) ?? lookUp(user).finally(() => lookups.delete(user));
  lookups.set(user, lookup);
  return lookup;
}

/** Lookups in progress, which tasks that start together share. */
const lookups = new Map<string, Promise<ProcessUser | undefined>>();

/** A directory service that is down can make `id` wait for ever. */
const LOOKUP_TIMEOUT_MS = 120_000;

async function lookUp(user: string): Promise<ProcessUser | undefined> {
  const [[uid], [gid], groups] = await Promise.all([
    lookUpIds('-u', user),
    lookUpIds('-g', user),
    lookUpIds('-G', user),
  ]);
  return uid === undefined || gid === undefined ? undefined : { uid, gid, groups };
}

/** Empty if there is no such user. */
async function lookUpIds(which: string, user: string): Promise<readonly number[]> {
  if (user.includes('\0')) return [];
  const env = withoutServiceVariables();
  const options = { env: { ...env, PATH: withLocalFirst(env['PATH'] ?? SYSTEM_PATH) }, timeoutMs: LOOKUP_TIMEOUT_MS };
  const { stdout, failure } = await captureProgram('id', [which, '--', user], options).catch((error: unknown) => {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw new Error(isMissing ? 'this node has no program "id"' : `id: ${errorMessage(error)}`, { cause: error });
  });
  return failure === undefined ? stdout.toString().trim().split(/\s+/).map(Number) : [];
}
