import { JOBS, type SigningKey, type SnapshotSummary } from '@steppe/state';
import {
  ACL_TOKENS,
  CSI_VOLUMES,
  NODES,
  scanSnapshot,
  SIGNING_KEYS,
  uploadKey,
  UPLOADS,
  variableKey,
  VARIABLES,
  type VariableRow,
} from '@steppe/state/internal';
import { isSteppeError, type Secret } from '@steppe/values';
import { uploadUses, type Upload } from '../uploads/upload-rows.js';
import { openItemsWith } from '../variables/items-cipher.js';

export interface VerifiedSnapshot {
  readonly summary: SnapshotSummary;
  readonly counts: Readonly<Record<'jobs' | 'nodes' | 'variables', number>>;
  readonly hasCsiVolumes: boolean;
  /** The servers could not read these either. They must not keep the rest from being backed up. */
  readonly unreadableVariables: readonly string[];
  /** The uploads that its job versions name. */
  readonly uploads: readonly Upload[];
  /** The oldest management token that never expires. */
  readonly managementToken: Secret | undefined;
}

/**
 * Decodes all rows of a snapshot, and decrypts its root keys and variables. It keeps no row that a team can make large.
 * @param open - reads the snapshot from its start
 * @throws STATE_SNAPSHOT_INVALID; STATE_ROW_INVALID, also for a wrong state secret
 */
export async function verifySnapshot(
  open: () => AsyncIterable<Uint8Array>,
  secret: Secret | undefined,
): Promise<VerifiedSnapshot> {
  const rootKeys = new Map<string, SigningKey>();
  const verified = await scan(open(), secret, rootKeys);
  // Snapshots of earlier releases have the root keys after the variables, which only a second pass can decrypt.
  return verified.unreadableVariables.length === 0 ? verified : scan(open(), secret, rootKeys);
}

/** @param rootKeys - the root keys by ID, to which those of the snapshot are added */
async function scan(
  input: AsyncIterable<Uint8Array>,
  secret: Secret | undefined,
  rootKeys: Map<string, SigningKey>,
): Promise<VerifiedSnapshot> {
  const counts = { jobs: 0, nodes: 0, variables: 0 };
  const unreadableVariables: string[] = [];
  const uploads: Upload[] = [];
  const uses = new Set<string>();
  let hasCsiVolumes = false;
  let oldest: { readonly createIndex: number; readonly secretId: Secret } | undefined;
  const summary = await scanSnapshot(input, secret, (batch) => {
    counts.jobs += batch.count(JOBS);
    counts.nodes += batch.count(NODES);
    counts.variables += batch.count(VARIABLES);
    hasCsiVolumes ||= batch.count(CSI_VOLUMES) > 0;
    for (const key of batch.rows(SIGNING_KEYS)) rootKeys.set(key.id, key);
    for (const row of batch.rows(VARIABLES))
      if (!isReadable(rootKeys.get(row.keyId), row)) unreadableVariables.push(variableKey(row));
    for (const upload of batch.rows(UPLOADS)) uploads.push(upload);
    for (const use of uploadUses(batch)) uses.add(use);
    for (const token of batch.rows(ACL_TOKENS)) {
      const isLasting = token.type === 'management' && token.expirationTimeNs === undefined;
      if (isLasting && token.createIndex < (oldest?.createIndex ?? Infinity)) oldest = token;
    }
  });
  return {
    summary,
    counts,
    hasCsiVolumes,
    unreadableVariables,
    uploads: uploads.filter((upload) => uses.has(uploadKey(upload)) || uses.has(upload.namespace)),
    managementToken: oldest?.secretId,
  };
}

function isReadable(key: SigningKey | undefined, row: VariableRow): boolean {
  try {
    openItemsWith(key, row);
    return true;
  } catch (error) {
    if (isSteppeError(error, 'VARIABLE_UNREADABLE')) return false;
    throw error;
  }
}
