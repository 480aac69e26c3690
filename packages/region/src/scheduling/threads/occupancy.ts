import type { Job } from '@steppe/domain';
import type { AllocatedResources } from '@steppe/domain/internal';
import { csiVolumeKey } from '@steppe/state/internal';
import { InternedJson, type Interned } from './interned-json.js';
import { versionKey, type OccupancyChange, type Occupant, type SentOccupant } from './occupants.js';

/** A version of a job that has occupants. They share its strings. */
interface Version extends Pick<Occupant, 'namespace' | 'jobId'> {
  readonly outline: Interned<Job>;
  occupants: number;
}

interface StoredOccupant extends Occupant {
  readonly interned: Interned<AllocatedResources>;
}

const NONE: readonly StoredOccupant[] = Object.freeze([]);

/** The allocations that hold resources on each node, as a scheduler thread knows them. */
export class Occupancy {
  readonly #byNode = new Map<string, readonly StoredOccupant[]>();
  readonly #byCsiVolume = new Map<string, Set<Occupant>>();
  readonly #versions = new Map<string, Version>();
  readonly #resources = new InternedJson<AllocatedResources>();
  readonly #outlines = new InternedJson<Job>();

  /** In the order of their ids; the same frozen array until one of them changes. */
  ofNode(nodeId: string): readonly Occupant[] {
    return this.#byNode.get(nodeId) ?? NONE;
  }

  /** In the order of their ids. */
  ofCsiVolume(key: string): readonly Occupant[] {
    return [...(this.#byCsiVolume.get(key) ?? [])].toSorted((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** The job version of an occupant, with only `priority` and the `name`, `migrate` and `volumes` of its groups. */
  outline(namespace: string, jobId: string, jobModifyIndex: number): Job | undefined {
    return this.#versions.get(versionKey({ namespace, jobId, jobModifyIndex }))?.outline.value;
  }

  apply({ deleted, put, outlines }: OccupancyChange): void {
    for (const { id, nodeId } of deleted) this.#delete(id, nodeId);
    for (const sent of put) this.#add(sent, outlines);
  }

  #add(sent: SentOccupant, outlines: OccupancyChange['outlines']): void {
    const { namespace, jobId } = this.#joinVersion(sent, outlines);
    const others = this.#byNode.get(sent.nodeId) ?? NONE;
    const interned = this.#resources.take(sent.resources);
    const { value } = interned;
    const { id, ports, csiClaims } = sent;
    const occupant: StoredOccupant = {
      id,
      name: sent.name,
      nodeId: others[0]?.nodeId ?? sent.nodeId,
      namespace,
      jobId,
      jobModifyIndex: sent.jobModifyIndex,
      taskGroup: sent.taskGroup,
      desiredStatus: sent.desiredStatus,
      clientStatus: sent.clientStatus,
      allocatedResources: ports && value?.shared ? { ...value, shared: { ...value.shared, ports } } : value,
      interned,
      ...(csiClaims && { csiClaims }),
    };
    for (const key of csiVolumesOf(occupant))
      this.#byCsiVolume.set(key, (this.#byCsiVolume.get(key) ?? new Set<Occupant>()).add(occupant));
    const at = others.findLastIndex((other) => other.id < id) + 1;
    this.#byNode.set(occupant.nodeId, Object.freeze(others.toSpliced(at, 0, occupant)));
  }

  #delete(id: string, nodeId: string): void {
    const all = this.#byNode.get(nodeId) ?? NONE;
    const occupant = all.find((each) => each.id === id);
    if (occupant === undefined) return;
    if (all.length === 1) this.#byNode.delete(nodeId);
    else this.#byNode.set(nodeId, Object.freeze(all.filter((each) => each !== occupant)));
    for (const key of csiVolumesOf(occupant)) {
      const users = this.#byCsiVolume.get(key);
      users?.delete(occupant);
      if (users?.size === 0) this.#byCsiVolume.delete(key);
    }
    this.#resources.release(occupant.interned);
    this.#leaveVersion(occupant);
  }

  #joinVersion(sent: SentOccupant, outlines: OccupancyChange['outlines']): Version {
    const key = versionKey(sent);
    let version = this.#versions.get(key);
    if (version === undefined) {
      const outline = this.#outlines.take(outlines.get(key) ?? 'null');
      version = { namespace: sent.namespace, jobId: sent.jobId, outline, occupants: 0 };
      this.#versions.set(key, version);
    }
    version.occupants += 1;
    return version;
  }

  #leaveVersion(occupant: Occupant): void {
    const key = versionKey(occupant);
    const version = this.#versions.get(key) as Version;
    version.occupants -= 1;
    if (version.occupants > 0) return;
    this.#versions.delete(key);
    this.#outlines.release(version.outline);
  }
}

const csiVolumesOf = ({ namespace, csiClaims = [] }: Occupant): readonly string[] =>
  csiClaims.map(({ volumeId }) => csiVolumeKey(namespace, volumeId));
