import type { StoredVolume } from '@steppe/domain';
import { decodeStored, STORED_VOLUME } from '@steppe/domain/schema/internal';
import { errorMessage } from '@steppe/values';

const REQUIRED = ['id', 'name', 'pluginId', 'hostPath'] as const;

/** Decodes a node's list of volumes. An unreadable entry does not affect the others. */
export function decodeStoredVolumes(value: unknown): {
  readonly volumes: readonly StoredVolume[];
  readonly problems: readonly string[];
} {
  if (!Array.isArray(value)) return { volumes: [], problems: ['it is not a list of volumes'] };
  const volumes: StoredVolume[] = [];
  const problems: string[] = [];
  for (const [at, entry] of value.entries()) {
    try {
      volumes.push(decodeStored(STORED_VOLUME, entry, { name: `volumes[${at}]`, required: REQUIRED }));
    } catch (error) {
      problems.push(errorMessage(error));
    }
  }
  return { volumes, problems };
}
