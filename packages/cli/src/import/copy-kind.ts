import { UnexpectedResponse, type ImportResult } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { withErrorPrefix } from '../shared/error-prefix.js';
import type { Connection } from './connections.js';
import { UnreadableObject, type NomadReader } from './nomad-reader.js';
import { readAhead } from './read-ahead.js';
import type { SourceItem, SourceKind } from './source-kinds.js';

export interface CopyOptions {
  readonly nomad: NomadReader;
  readonly steppe: Connection;
  readonly overwrite: boolean;
  /** Called with the number of objects that are done. */
  readonly onProgress: (count: number) => void;
}

/** The result of copying all objects of one kind. */
export interface KindReport {
  readonly source: SourceKind;
  readonly counts: Readonly<Record<ImportResult['Outcome'], number>>;
  /** The results that have a reason or omissions. */
  readonly findings: readonly (ImportResult & { readonly name: string })[];
  /** Keys of objects from earlier imports that Nomad no longer has. */
  readonly orphans: readonly string[];
}

interface ReadItem {
  readonly name: string;
  readonly key: string;
  readonly object: unknown;
  readonly failure?: string;
}

const BATCH_OBJECTS = 200;
const BATCH_BYTES = 1_024 * 1_024;
const TIMEOUT_MS = 300_000;

/** Streams the objects of one kind from Nomad to Steppe, in batches. */
export async function copyKind(source: SourceKind, options: CopyOptions): Promise<KindReport> {
  const { nomad, steppe, onProgress } = options;
  const counts = { created: 0, updated: 0, unchanged: 0, conflict: 0, refused: 0 };
  const findings: (ImportResult & { readonly name: string })[] = [];
  const seen = new Set<string>();
  let done = 0;
  for await (const batch of splitIntoBatches(readAhead(source.list(nomad), readItem))) {
    const results = await send(source, batch, options);
    for (const [at, result] of results.entries()) {
      counts[result.Outcome] += 1;
      seen.add(result.Key || (batch[at]?.key ?? ''));
      if (result.Reason !== '' || result.Omissions.length > 0)
        findings.push({ ...result, name: batch[at]?.name ?? '' });
    }
    done += batch.length;
    onProgress(done);
  }
  const imported = await toSteppe(steppe, (signal) =>
    steppe.client.get('/v1/operator/import', { kind: source.kind }, { signal }),
  );
  return { source, counts, findings, orphans: imported.filter((key) => !seen.has(key)) };
}

async function readItem({ name, key = name, read }: SourceItem): Promise<ReadItem> {
  try {
    return { name, key, object: await read() };
  } catch (error) {
    if (!(error instanceof UnreadableObject)) throw error;
    return { name, key, object: undefined, failure: error.message };
  }
}

/** An item that is unreadable or large forms its own batch, so that its failure affects no other. */
async function* splitIntoBatches(items: AsyncIterable<ReadItem>): AsyncGenerator<readonly ReadItem[], undefined> {
  let batch: ReadItem[] = [];
  let bytes = 0;
  for await (const item of items) {
    if (item.object === undefined) {
      if (item.failure !== undefined) yield [item];
      continue;
    }
    const size = JSON.stringify(item.object).length;
    if (batch.length === BATCH_OBJECTS || (batch.length > 0 && bytes + size > BATCH_BYTES)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(item);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

function send(
  { kind }: SourceKind,
  batch: readonly ReadItem[],
  options: CopyOptions,
): Promise<readonly ImportResult[]> {
  const { steppe, overwrite } = options;
  const refused = (Reason: string): readonly ImportResult[] =>
    batch.map(() => ({ Key: '', Outcome: 'refused', Reason, Omissions: [] }));
  return toSteppe(steppe, async (signal) => {
    const failure = batch[0]?.failure;
    if (failure !== undefined) return refused(failure);
    const body = { Kind: kind, Overwrite: overwrite, Objects: batch.map(({ object }) => object) };
    return steppe.client.put('/v1/operator/import', {}, body, { signal }).catch((error: unknown) => {
      if (error instanceof UnexpectedResponse && error.code === 'BODY_TOO_LARGE') return refused(error.body);
      throw error;
    });
  });
}

const toSteppe = <T>({ address }: Connection, request: (signal: AbortSignal) => Promise<T>): Promise<T> =>
  withErrorPrefix(`Error writing to Steppe at ${address}: `, () =>
    withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, request),
  );
