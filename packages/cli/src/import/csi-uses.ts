import type { CSIVolume } from '@steppe/api';
import { isSingleNodeMode } from '@steppe/domain/csi/internal';
import { jsonField } from '../shared/json-field.js';
import type { JobStub } from './source-kinds.js';

export interface CsiUse {
  /** Such as `job web`. */
  readonly user: string;
  readonly accessMode: string;
}

/** Who uses Nomad's CSI volumes. A job counts without an allocation too, because it may get one after the import. */
export class CsiUses {
  /** By `namespace/source`, with `[]` appended for `per_alloc`. */
  readonly #ofJobs = new Map<string, CsiUse[]>();

  /** @param json - its current version */
  addJob({ Namespace, ID, Status }: JobStub, json: unknown): void {
    if (Status === 'dead' || jsonField(json, 'Stop') === true) return;
    for (const request of valuesOf(json, 'TaskGroups').flatMap((group) => valuesOf(group, 'Volumes'))) {
      if (jsonField(request, 'Type') !== 'csi') continue;
      const key = `${Namespace}/${String(jsonField(request, 'Source'))}${jsonField(request, 'PerAlloc') === true ? '[]' : ''}`;
      const accessMode = effectiveMode(jsonField(request, 'AccessMode'), jsonField(request, 'ReadOnly') === true);
      this.#ofJobs.set(key, [...(this.#ofJobs.get(key) ?? []), { user: `job ${ID}`, accessMode }]);
    }
  }

  of({ Namespace, ID, AccessMode, ReadAllocs, WriteAllocs }: CSIVolume): readonly CsiUse[] {
    const claims = (allocations: object | null, isReadOnly: boolean): readonly CsiUse[] =>
      Object.keys(allocations ?? {}).map((id) => ({
        user: `allocation ${id.slice(0, 8)}`,
        accessMode: effectiveMode(AccessMode, isReadOnly),
      }));
    const sources = new Set([ID, ID.replace(/\[\d+\]$/, '[]')]);
    const ofJobs = [...sources].flatMap((source) => this.#ofJobs.get(`${Namespace}/${source}`) ?? []);
    return [...ofJobs, ...claims(WriteAllocs, false), ...claims(ReadAllocs, true)];
  }
}

const valuesOf = (json: unknown, name: string): readonly unknown[] => Object.values(jsonField(json, name) ?? {});

/** A missing mode counts as the strictest. */
function effectiveMode(mode: unknown, isReadOnly: boolean): string {
  if (typeof mode !== 'string' || mode === '') return 'single-node-writer';
  return isReadOnly && !isSingleNodeMode(mode) ? 'multi-node-reader-only' : mode;
}
