import type { ImportResult } from '@steppe/api';
import { refusal, type Destination } from './destination.js';
import { UnreadableObject, type NomadReader } from './nomad-reader.js';
import { readAhead } from './read-ahead.js';
import type { SourceItem, SourceKind } from './source-kinds.js';

export interface CopyOptions {
  readonly nomad: NomadReader;
  readonly destination: Destination;
  /** Why an object must not be copied, if so. */
  readonly holdReason?: ((item: ReadItem) => string | undefined) | undefined;
  readonly onResult?: (item: ReadItem, result: ImportResult) => void;
  /** Called with the number of objects that are done. */
  readonly onProgress: (count: number) => void;
}

/** The result of copying all objects of one kind. */
export interface KindReport {
  readonly source: SourceKind;
  readonly counts: Readonly<Record<ImportResult['Outcome'], number>>;
  /** The results that have a reason or omissions. */
  readonly findings: readonly (ImportResult & { readonly name: string })[];
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
  /** Keys of objects from earlier imports that Nomad no longer has. */
  readonly orphans: readonly string[];
}

export interface ReadItem extends SourceItem {
  readonly object: unknown;
  readonly failure?: string;
}

const BATCH_OBJECTS = 200;
const BATCH_BYTES = 1_024 * 1_024;

/** Streams the objects of one kind from Nomad to the destination, in batches. */
export async function copyKind(source: SourceKind, options: CopyOptions): Promise<KindReport> {
  const { nomad, destination, holdReason, onResult, onProgress } = options;
  const counts = { created: 0, updated: 0, unchanged: 0, conflict: 0, refused: 0 };
  const findings: (ImportResult & { readonly name: string })[] = [];
  const seen = new Set<string>();
  const skipped: KindReport['skipped'][number][] = [];
  const items = readAhead(source.list(nomad), async (listed) => {
    const item = await readItem(listed);
    const reason = item.skipReason?.(item.object);
    if (reason === undefined) {
      const failure = item.object === undefined ? undefined : holdReason?.(item);
      return failure === undefined ? item : { ...item, failure };
    }
    skipped.push({ name: item.name, reason });
    seen.add(item.key ?? item.name);
    return { ...item, object: undefined };
  });
  let done = 0;
  for await (const batch of splitIntoBatches(items)) {
    const failure = batch[0]?.failure;
    const objects = batch.map(({ object }) => object);
    const results = failure === undefined ? await destination.write(source.kind, objects) : [refusal(failure)];
    for (const [at, item] of batch.entries()) {
      const result = results[at] ?? refusal('Steppe returned no result');
      counts[result.Outcome] += 1;
      seen.add(result.Key || (item.key ?? item.name));
      if (result.Reason !== '' || result.Omissions.length > 0) findings.push({ ...result, name: item.name });
      onResult?.(item, result);
    }
    done += batch.length;
    onProgress(done);
  }
  const imported = await destination.readImportedKeys(source.kind);
  return { source, counts, findings, skipped, orphans: imported.filter((key) => !seen.has(key)) };
}

export async function readItem(item: SourceItem): Promise<ReadItem> {
  try {
    return { ...item, object: await item.read() };
  } catch (error) {
    if (!(error instanceof UnreadableObject)) throw error;
    return { ...item, object: undefined, failure: error.message };
  }
}

/** An item that is unreadable, held or large forms its own batch, so that its failure affects no other. */
async function* splitIntoBatches(items: AsyncIterable<ReadItem>): AsyncGenerator<readonly ReadItem[], undefined> {
  let batch: ReadItem[] = [];
  let bytes = 0;
  for await (const item of items) {
    if (item.failure !== undefined) yield [item];
    if (item.failure !== undefined || item.object === undefined) continue;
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
