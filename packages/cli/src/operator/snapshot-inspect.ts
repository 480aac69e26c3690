import { inspectState, type SnapshotSummary } from '@steppe/state';
import { encodeJson, errorMessage } from '@steppe/values';
import { formatBytes } from '@steppe/values/internal';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { defineCommand } from '../shared/command.js';
import { fileArgument, openSnapshot } from './snapshot-file.js';

/** Shown for fields that snapshots of early versions lack. */
const UNKNOWN = 'unknown';

/** Inspects a snapshot file; needs no agent. */
export const snapshotInspect = defineCommand({
  flags: { json: { kind: 'bool', usage: 'print as JSON' } },
  takes: '<file>',
  help: 'Verifies a snapshot file and shows its contents.',
  run: async ({ flags, args, io }) => {
    const snapshot = await openSnapshot(fileArgument(args));
    let summary: SnapshotSummary;
    try {
      summary = await inspectState(snapshot);
    } catch (error) {
      throw new Error(`Error verifying snapshot: ${errorMessage(error)}`, { cause: error });
    }
    io.writeOut(flags.json === true ? encodeJson(wire(summary), { pretty: true }) : text(summary));
    return 0;
  },
});

const wire = ({ version, id, index, term, createdMs, tables, bytes }: SnapshotSummary) => ({
  CreatedAt: createdMs === undefined ? null : timeOf(createdMs),
  ID: id,
  Index: index,
  Size: bytes,
  Term: term ?? null,
  Types: tables.map((table) => ({ Count: table.rows, Index: table.index, Name: table.name, Size: table.bytes })),
  Version: version,
});

function text({ version, id, index, term, createdMs, tables, bytes }: SnapshotSummary): string {
  const head = formatKeyValues([
    ['ID', id],
    ['Created', createdMs === undefined ? UNKNOWN : timeOf(createdMs)],
    ['Size', formatBytes(bytes)],
    ['Index', `${index}`],
    ['Term', `${term ?? UNKNOWN}`],
    ['Version', `${version}`],
  ]);
  const rows = tables.map((table) => [table.name, `${table.rows}`, formatBytes(table.bytes)]);
  const sum = (of: (table: SnapshotSummary['tables'][number]) => number) =>
    tables.reduce((total, table) => total + of(table), 0);
  const total = ['Total', `${sum((table) => table.rows)}`, formatBytes(sum((table) => table.bytes))];
  return `${head}\n\n${formatColumns([['Type', 'Count', 'Size'], ...rows, total])}\n`;
}

const timeOf = (ms: number): string => new Date(ms).toISOString();
