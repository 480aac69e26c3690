import type { Method, ReplyOf, STATUS_CODES } from '@steppe/csi/internal';
import { randomUUID } from 'node:crypto';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

export type Status = (typeof STATUS_CODES)[number];

/** A call fails, or waits before or after its effect, for as long as the fault is set. */
export type Fault = { readonly code: Status; readonly message: string } | { readonly hold: 'before' | 'after' };

export interface LoggedCall {
  readonly node: string;
  readonly method: Method;
  readonly request: Readonly<Record<string, unknown>>;
  /** A call that is held has a second entry when it ends. */
  readonly outcome: Status | 'held';
  readonly message?: string;
}

interface Use {
  readonly externalId: string;
  readonly node: string;
}

/** The storage system: a directory that all instances of the plugin share with the test. */
export class Storage {
  readonly directory: string;
  readonly volumes: Table<NonNullable<ReplyOf<'CreateVolume'>['volume']>>;
  readonly snapshots: Table<NonNullable<ReplyOf<'CreateSnapshot'>['snapshot']>>;
  /** The zone of each node. */
  readonly nodes: Table<string>;
  readonly attachments: Table<Use & { readonly isExclusive: boolean }>;
  readonly mounts: Table<Use & { readonly path: string; readonly role: 'staging' | 'reader' | 'writer' }>;
  readonly faults: Table<Fault, Method>;

  constructor(directory: string) {
    this.directory = directory;
    this.volumes = new Table(join(directory, 'volumes'));
    this.snapshots = new Table(join(directory, 'snapshots'));
    this.nodes = new Table(join(directory, 'nodes'));
    this.attachments = new Table(join(directory, 'attachments'));
    this.mounts = new Table(join(directory, 'mounts'));
    this.faults = new Table(join(directory, 'faults'));
  }

  /** The directory with the content of a volume or snapshot. */
  dataOf(id: string): string {
    return join(this.directory, 'data', id);
  }

  log(call: LoggedCall): void {
    appendFileSync(join(this.directory, 'calls'), `${JSON.stringify(call)}\n`);
  }

  calls(): readonly LoggedCall[] {
    const file = join(this.directory, 'calls');
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
    return lines.map((line) => JSON.parse(line) as LoggedCall);
  }

  /** The calls that were refused because they were malformed or out of order. */
  violations(): readonly LoggedCall[] {
    return this.calls().filter(({ outcome }) => outcome === 'FAILED_PRECONDITION' || outcome === 'INVALID_ARGUMENT');
  }

  /** For a node that has lost power. Its volumes can then be detached without being unstaged. */
  forgetMounts(node: string): void {
    for (const key of this.mounts.keys()) if (this.mounts.get(key)?.node === node) this.mounts.delete(key);
  }
}

/** Each row is a file, so that processes need no lock. */
class Table<Row, Key extends string = string> {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true });
  }

  get(key: Key): Row | undefined {
    try {
      return JSON.parse(readFileSync(this.#pathOf(key), 'utf8')) as Row;
    } catch {
      return undefined;
    }
  }

  set(key: Key, row: Row): void {
    const draft = `${this.#directory}-${randomUUID()}`;
    writeFileSync(draft, JSON.stringify(row));
    renameSync(draft, this.#pathOf(key));
  }

  delete(key: Key): void {
    rmSync(this.#pathOf(key), { force: true });
  }

  keys(): Key[] {
    return readdirSync(this.#directory)
      .toSorted()
      .map((name) => decodeURIComponent(name) as Key);
  }

  /** The rows that have these values. */
  where(values: Partial<Row>): Row[] {
    const rows = this.keys()
      .map((key) => this.get(key))
      .filter((row) => row !== undefined);
    return rows.filter((row) => Object.entries(values).every(([name, value]) => row?.[name as keyof Row] === value));
  }

  #pathOf(key: Key): string {
    return join(this.#directory, encodeURIComponent(key));
  }
}
