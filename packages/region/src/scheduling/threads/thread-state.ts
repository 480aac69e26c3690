import type { Allocation, Job } from '@steppe/domain';
import type { CsiPlacement, SchedulingState } from '@steppe/scheduler';
import { Projection } from '@steppe/state';
import { csiVolumeKey, imageOf, type ImagePiece } from '@steppe/state/internal';
import { groupOn } from '../ingress-place.js';
import { SchedulingStateView } from '../scheduling-state-view.js';
import { Occupancy } from './occupancy.js';
import { SCHEDULING_TABLES } from './scheduling-tables.js';
import type { JobState, StateMessage } from './thread-messages.js';

const ignore = (): void => undefined;

/** The part of the region's state that a scheduler thread has. */
export class ThreadState {
  readonly #projection = new Projection(SCHEDULING_TABLES, { didCommit: ignore, didReset: ignore });
  /** Allocations by id, for each copy of a job. */
  readonly #copies = new Map<number, Map<string, Allocation>>();
  #csiVolumes = new Map<string, CsiPlacement>();
  #occupancy = new Occupancy();
  /** Pieces of a state that is being received. */
  #pieces: ImagePiece[] = [];

  receive(message: StateMessage): void {
    switch (message.kind) {
      case 'load':
        this.#pieces = [];
        this.#occupancy = new Occupancy();
        this.#csiVolumes = new Map();
        return;
      case 'piece':
        this.#pieces.push(message.piece);
        return;
      case 'loaded':
        this.#projection.reset(imageOf(message.index, this.#pieces));
        this.#pieces = [];
        return;
      case 'commit':
        this.#projection.commit(message.commit);
        return;
      case 'occupancy':
        this.#occupancy.apply(message.change);
        return;
      case 'csi':
        for (const [key, volume] of message.volumes) {
          if (volume === undefined) this.#csiVolumes.delete(key);
          else this.#csiVolumes.set(key, volume);
        }
        return;
      case 'allocations': {
        const copy = this.#copies.get(message.copy) ?? new Map<string, Allocation>();
        for (const id of message.deleted) copy.delete(id);
        for (const allocation of message.put) copy.set(allocation.id, allocation);
        if (copy.size === 0) this.#copies.delete(message.copy);
        else this.#copies.set(message.copy, copy);
        return;
      }
      case 'forget':
        this.#copies.delete(message.copy);
        return;
    }
  }

  /**
   * The state for an evaluation of one job. Of other jobs it has only occupants and outlines, which is all that the
   * built-in schedulers read. Occupants may be newer than the rest; the leader checks every plan again anyway.
   */
  viewFor({ index, key, copy, job, versions, deployments, followUps, ingress }: JobState): SchedulingState {
    const tables = new SchedulingStateView(this.#projection.snapshot);
    const occupancy = this.#occupancy;
    const csiVolumes = this.#csiVolumes;
    const allocations = [...(this.#copies.get(copy)?.values() ?? [])].toSorted((a, b) => (a.id < b.id ? -1 : 1));
    const evaluations = new Map(followUps.map((each) => [each.id, each]));
    const isOwn = (namespace: string, id: string): boolean => id === key.id && namespace === key.namespace;
    const version = (wanted: number): Job | undefined => versions.find((each) => each.jobModifyIndex === wanted);
    return {
      index,
      placementIndex: index,
      configuration: tables.configuration,
      volumes: tables.volumes,
      csi: {
        volume: (namespace, id) => csiVolumes.get(csiVolumeKey(namespace, id)),
        users: (namespace, id) => occupancy.ofCsiVolume(csiVolumeKey(namespace, id)),
      },
      job: (namespace, id) => (isOwn(namespace, id) ? job : undefined),
      jobVersion: (namespace, id, at) => (isOwn(namespace, id) ? version(at) : occupancy.outline(namespace, id, at)),
      evaluation: (id) => evaluations.get(id),
      allocationsOfJob: (namespace, id) => (isOwn(namespace, id) ? allocations : []),
      deploymentsOfJob: (namespace, id) => (isOwn(namespace, id) ? deployments : []),
      allocationsOfNode: (nodeId) => occupancy.ofNode(nodeId) as readonly Allocation[],
      holdsPlace: (namespace, id) => tables.holdsPlace(namespace, id),
      ingressOn: (nodeId) => groupOn(ingress, nodeId),
      isServed: (namespace) => ingress?.namespaces.includes(namespace) === true,
      nodes: () => tables.nodes(),
      node: (id) => tables.node(id),
    };
  }
}
