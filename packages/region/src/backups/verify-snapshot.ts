import { JOBS, type SnapshotSummary, type StateReader } from '@steppe/state';
import {
  ACL_TOKENS,
  CSI_VOLUMES,
  loadSnapshot,
  NODES,
  UPLOADS,
  variableKey,
  VARIABLES,
  type VariableRow,
} from '@steppe/state/internal';
import { isSteppeError, type Secret } from '@steppe/values';
import { isInUse, type Upload } from '../uploads/upload-rows.js';
import { openItems } from '../variables/items-cipher.js';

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
 * Decodes all rows of a snapshot, and decrypts its root keys and variables.
 * @throws STATE_SNAPSHOT_INVALID; STATE_ROW_INVALID, also for a wrong state secret
 */
export async function verifySnapshot(
  input: AsyncIterable<Uint8Array>,
  secret: Secret | undefined,
): Promise<VerifiedSnapshot> {
  const { summary, state } = await loadSnapshot(input, secret);
  const variables = state.rows(VARIABLES);
  return {
    summary,
    counts: {
      jobs: state.count(JOBS),
      nodes: state.count(NODES),
      variables: variables.length,
    },
    hasCsiVolumes: state.count(CSI_VOLUMES) > 0,
    unreadableVariables: variables.filter((row) => !isReadable(state, row)).map(variableKey),
    uploads: state.rows(UPLOADS).filter((row) => isInUse(state, row)),
    managementToken: [...state.ordered(ACL_TOKENS, 'created')].find(
      ({ type, expirationTimeNs }) => type === 'management' && expirationTimeNs === undefined,
    )?.secretId,
  };
}

function isReadable(state: StateReader, row: VariableRow): boolean {
  try {
    openItems(state, row);
    return true;
  } catch (error) {
    if (isSteppeError(error, 'VARIABLE_UNREADABLE')) return false;
    throw error;
  }
}
