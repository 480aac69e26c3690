import type { Task } from '@steppe/domain';
import { findUser } from '../drivers/process-user.js';
import type { DriverAbilities } from '../drivers/alloc-context.js';

/** Nomad's defaults. */
const DEFAULT_USERS: ReadonlySet<string> = new Set(['root', 'Administrator']);
const DEFAULT_DRIVERS: ReadonlySet<string> = new Set(['exec', 'qemu', 'java']);

export interface DeniedUsersOptions {
  /** `user.denylist`: names or ids. */
  readonly users?: ReadonlySet<string> | undefined;
  /** `user.checked_drivers`: the drivers to which the list applies. */
  readonly drivers?: ReadonlySet<string> | undefined;
}

/** The users that a job must not ask for. */
export class DeniedUsers {
  readonly #users: ReadonlySet<string>;
  readonly #drivers: ReadonlySet<string>;
  #uids: Promise<readonly (number | undefined)[]> | undefined;

  constructor({ users = DEFAULT_USERS, drivers = DEFAULT_DRIVERS }: DeniedUsersOptions) {
    this.#users = users;
    this.#drivers = drivers;
  }

  /** Differs from Nomad: compares ids too, because `user = "0"` is root as well. */
  async includes({ driver, user }: Pick<Task, 'driver' | 'user'>, abilities?: DriverAbilities): Promise<boolean> {
    // The sandbox of `java` and `node` is that of `exec`, so it must not be a way around that driver's list.
    const names = ['java', 'node'].includes(driver) && abilities?.fileSystem === 'own' ? [driver, 'exec'] : [driver];
    if (user === '' || !names.some((each) => this.#drivers.has(each))) return false;
    // Containers take `user:group`, and run as root if the user is left out.
    const name = user.split(':', 1).join('') || '0';
    if (this.#users.has(name)) return true;
    this.#uids ??= Promise.all([...this.#users].map(findUid));
    const [uid, denied] = await Promise.all([findUid(name), this.#uids]);
    return uid !== undefined && denied.includes(uid);
  }
}

/** `undefined` for a user that does not exist on the node. */
async function findUid(user: string): Promise<number | undefined> {
  if (user === 'root') return 0;
  if (/^\s*[+-]?\d+$/.test(user)) return Number(user) || 0;
  return (await findUser(user).catch(() => undefined))?.uid;
}
