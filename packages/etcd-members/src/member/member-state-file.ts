import { decodeStored, fields, list, record, type Infer } from '@steppe/domain/schema/internal';
import { renameDurablySync, replaceFileSync, syncDirectorySync } from '@steppe/runtime/internal';
import { isSteppeError, SteppeError } from '@steppe/values';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import { VERSION_RECORD } from '../versions/upgrade-rules.js';

const CLUSTER = fields({
  id: v.string(),
  epoch: v.number(),
});
/** An etcd cluster. Recovery from a loss of quorum starts a new epoch, which members of the older epoch join. */
export interface Cluster extends Infer<typeof CLUSTER> {}

const SEEN_SERVER = fields({ id: v.string(), name: v.string(), address: v.string() });
export interface SeenServer extends Infer<typeof SEEN_SERVER> {}

const MEMBER_RECORD = fields({
  version: v.number(),
  cluster: CLUSTER,
  /** etcd's `--initial-cluster` as server ids, and its `--initial-cluster-state`. */
  first: fields({ members: list(v.string()), state: v.picklist(['new', 'existing']) }),
  /** Whether the server's single-server state has yet to be migrated to the cluster. */
  isEmpty: v.boolean(),
  /** Whether the member has ever known a leader. One that has not holds no data. */
  hasWorked: v.boolean(),
  /** Last known `host:port` of the other supervisors, by server id, so that all servers can start at once. */
  servers: record(v.string()),
  /** Names servers that gossip has forgotten, the most recently known first. Absent in files of earlier releases. */
  seen: v.exactOptional(list(SEEN_SERVER)),
  /** Absent until the member has been healthy, and in files of earlier releases. */
  etcd: v.exactOptional(VERSION_RECORD),
});
/** What a server persists about its etcd member. */
export interface MemberRecord extends Infer<typeof MEMBER_RECORD> {}

const FILE = 'member.json';
/** etcd's data directory, relative to the member's directory. */
export const DATA_DIR = 'data';
export const DAMAGED_DIR = 'data.damaged';

/** Reads and atomically writes `member.json`. */
export class MemberStateFile {
  readonly #directory: string;
  #record: MemberRecord | undefined;
  #damage: string | undefined;

  /** @throws an `Error` if the file cannot be read, or was written by a newer version */
  constructor(directory: string) {
    this.#directory = directory;
    this.read();
  }

  /** Set if the file is corrupt. The server must not bootstrap a cluster then, which would be a second one. */
  get damage(): string | undefined {
    return this.#damage;
  }

  /** @throws as the constructor */
  read(): void {
    try {
      this.#record = readRecord(join(this.#directory, FILE));
      this.#damage = undefined;
    } catch (error) {
      if (!isSteppeError(error, 'ETCD_DATA_DAMAGED')) throw error;
      this.#damage = error.message;
    }
  }

  /** `undefined` while the server has no member. */
  get record(): MemberRecord | undefined {
    return this.#record;
  }

  write(record: MemberRecord): void {
    replaceFileSync(join(this.#directory, FILE), JSON.stringify(record));
    // The directory may be new as well.
    if (this.#record === undefined) syncDirectorySync(dirname(this.#directory));
    this.#record = record;
    this.#damage = undefined;
  }

  /** Does nothing while the server has no member. */
  update(changes: Partial<MemberRecord>): void {
    if (this.#record !== undefined) this.write({ ...this.#record, ...changes });
  }

  /** Moves etcd's data to {@link DAMAGED_DIR}, replacing any earlier copy. @returns whether there was any to keep */
  setAside(): boolean {
    return this.#moveData(DAMAGED_DIR);
  }

  /** Deletes the file, and moves etcd's data to `data.old`, replacing any earlier copy. */
  forget(): void {
    rmSync(join(this.#directory, FILE), { force: true });
    // A record that outlived its data would start a member that has forgotten its votes.
    if (this.#record !== undefined) syncDirectorySync(this.#directory);
    this.#record = undefined;
    this.#moveData(`${DATA_DIR}.old`);
  }

  #moveData(name: string): boolean {
    const [data, aside] = [join(this.#directory, DATA_DIR), join(this.#directory, name)];
    if (!existsSync(data)) return false;
    rmSync(aside, { recursive: true, force: true });
    renameDurablySync(data, aside);
    return true;
  }
}

function readRecord(path: string): MemberRecord | undefined {
  let stored: string;
  try {
    stored = readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  return decodeMemberRecord(stored, path);
}

/** Decodes `member.json`. @throws ETCD_DATA_DAMAGED, or an `Error` if a newer version wrote it */
export function decodeMemberRecord(stored: string, path: string): MemberRecord {
  let version: unknown;
  try {
    const value: unknown = JSON.parse(stored);
    ({ version } = Object(value) as { readonly version?: unknown });
    if (typeof version !== 'number' || version <= 1) {
      const required = ['version', 'cluster', 'first', 'isEmpty', 'hasWorked'] as const;
      const record = decodeStored(MEMBER_RECORD, value, { name: 'notes', required });
      if (record.cluster.id === '') throw new Error('the cluster id is missing');
      return record;
    }
  } catch (error) {
    throw new SteppeError({ code: 'ETCD_DATA_DAMAGED' }, `its ${FILE} is corrupt`, { cause: error });
  }
  throw new Error(`${path} was written by a newer version of Steppe: upgrade`);
}
