import { createHash } from 'node:crypto';
import type { Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { storedRows } from '../store/state-image.js';
import type { StateSnapshot } from '../store/state-snapshot.js';
import { snapshotName } from '../store/stored-names.js';
import type { TableData } from '../table/table-data.js';
import { SIGNING_KEYS } from '../tables/signing-keys.js';
import { META_FILE, spool, STATE_FILE, SUMS_FILE, writeArchive } from './archive.js';
import { encodeFrame, FILE_START } from './record-frames.js';
import { FORMAT, summaryOf, type RowRecord, type SnapshotHeader } from './snapshot-content.js';
import type { SnapshotOptions, SnapshotSummary } from './snapshot-summary.js';

export const VERSION = 2;
/** Version of `meta.json`, whose fields are Nomad's. */
const META_VERSION = 1;
/** Records are batched into chunks of about this size, to reduce the overhead per write. */
const PIECE_BYTES = 64 * 1_024;

/**
 * Record types by table, which Nomad's `operator snapshot inspect` uses to label the rows. Steppe ignores them on
 * reading, because each row names its table.
 */
const OF_TABLES: Readonly<Record<string, number>> = {
  nodes: 0,
  jobs: 1,
  evaluations: 3,
  allocations: 4,
  job_versions: 9,
  acl_policies: 11,
  acl_tokens: 12,
  scheduler_configuration: 13,
  scaling_events: 19,
  acl_roles: 25,
  acl_auth_methods: 26,
  acl_binding_rules: 27,
  node_pools: 28,
  job_submissions: 29,
  signing_keys: 30,
  namespaces: 64,
};

/** Type of the header, and of rows that Nomad does not have: the metadata of the cluster. */
const METADATA_TYPE = 14;

/** Part of a state file: the rows of one table, or what precedes them. */
interface Part {
  /** Position in the header. */
  readonly table: number | undefined;
  readonly piece: Buffer;
}

/** Writes a snapshot in the current format, and ends the stream. */
export async function writeSnapshot(
  state: StateSnapshot,
  out: Writable,
  { signal, made }: SnapshotOptions,
): Promise<SnapshotSummary> {
  const tables = tablesOf(state).map(({ table, index, storedSize }) => ({
    name: snapshotName(table, state),
    index,
    rows: storedSize,
  }));
  const header: SnapshotHeader = { format: FORMAT, version: VERSION, index: state.index, ...made, tables };
  const tableBytes = tables.map(() => 0);
  const hash = createHash('sha256');
  let bytes = 0;
  async function* content(): AsyncGenerator<Buffer> {
    for (const { table, piece } of partsOf(header, state)) {
      hash.update(piece);
      bytes += piece.length;
      if (table !== undefined) tableBytes[table] = (tableBytes[table] ?? 0) + piece.length;
      yield piece;
      await nextTurn();
    }
  }
  const options = signal === undefined ? {} : { signal };
  // A tar header needs the file's size in advance, and the state is too large to encode twice or to buffer
  // uncompressed.
  const spooled = await spool(content(), options);
  const sha256 = hash.digest('hex');
  const id = `${made?.term ?? 0}-${state.index}-${made?.createdMs ?? 0}`;
  const meta = Buffer.from(JSON.stringify(metaOf(id, header, bytes)));
  const metaSum = createHash('sha256').update(meta).digest('hex');
  const sums = Buffer.from(`${metaSum}  ${META_FILE}\n${sha256}  ${STATE_FILE}\n`);
  const files = [
    { name: META_FILE, size: meta.length, content: [meta] },
    { name: STATE_FILE, size: bytes, content: spooled },
    { name: SUMS_FILE, size: sums.length, content: [sums] },
  ];
  await writeArchive(files, out, { modifiedMs: made?.createdMs ?? 0, ...options });
  return summaryOf(header, tableBytes, { id, bytes, sha256 });
}

/** The root keys come first, so that a backup can decrypt each variable while it streams past. */
function tablesOf(state: StateSnapshot): readonly TableData[] {
  const rank = ({ table }: TableData): number => (table.name === SIGNING_KEYS.name ? 0 : 1);
  return [...state.tables()].toSorted((a, b) => rank(a) - rank(b));
}

function* partsOf(header: SnapshotHeader, state: StateSnapshot): Generator<Part> {
  const first = encodeFrame(METADATA_TYPE, JSON.stringify(header));
  yield { table: undefined, piece: Buffer.concat([FILE_START, first]) };
  for (const [table, data] of tablesOf(state).entries()) {
    const type = recordTypeOf(snapshotName(data.table, state));
    let frames: Buffer[] = [];
    let length = 0;
    for (const { key, createIndex, modifyIndex, value, isUnreadable } of storedRows(data)) {
      const fields = [table, key, createIndex, modifyIndex, value] as const;
      const row: RowRecord = isUnreadable === true ? [...fields, true] : fields;
      const frame = encodeFrame(type, JSON.stringify(row));
      frames.push(frame);
      length += frame.length;
      if (length < PIECE_BYTES) continue;
      yield { table, piece: Buffer.concat(frames) };
      frames = [];
      length = 0;
    }
    if (length > 0) yield { table, piece: Buffer.concat(frames) };
  }
}

const metaOf = (id: string, { index, term }: SnapshotHeader, bytes: number) => ({
  Version: META_VERSION,
  ID: id,
  Index: index,
  Term: term ?? 0,
  Peers: '',
  Configuration: { Servers: [] },
  ConfigurationIndex: 0,
  Size: bytes,
});

const recordTypeOf = (table: string): number => OF_TABLES[table] ?? METADATA_TYPE;
