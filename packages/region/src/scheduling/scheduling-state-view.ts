import type {
  Allocation,
  Deployment,
  Evaluation,
  Job,
  JobKey,
  Node,
  SchedulerConfiguration,
  TaskGroup,
} from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION, isIngress } from '@steppe/domain/internal';
import type { CoreState, CsiState, SchedulingState, VolumeState } from '@steppe/scheduler';
import type { CoreLookup } from '@steppe/scheduler/internal';
import { EVALUATIONS, JOBS, type StateReader } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_VOLUMES,
  csiVolumeKey,
  DEPLOYMENTS,
  HOST_VOLUMES,
  jobKey,
  NODES,
  SCHEDULER_CONFIGURATION,
  SCHEDULER_CONFIGURATION_KEY,
  VOLUME_CLAIMS,
} from '@steppe/state/internal';
import { isKeptForApp } from '../apps/kept-jobs.js';
import { claimsOfJob } from '../volumes/volume-claims.js';
import { groupOn, readIngressPlace, type IngressPlace } from './ingress-place.js';
import { allocationsOfJob, deploymentsOfJob, evaluationsOfJob, jobOfRow, jobVersion, readJob } from './job-rows.js';

/** Tables that decide where allocations can be placed. */
const PLACEMENT_TABLES = [NODES, ALLOCATIONS, HOST_VOLUMES, VOLUME_CLAIMS, CSI_VOLUMES] as const;

/** Presents a state or transaction to schedulers, the plan applier and garbage collection. */
export class SchedulingStateView implements SchedulingState, CoreState {
  readonly #reader: StateReader;
  #ingress: { readonly place: IngressPlace | undefined } | undefined;

  constructor(reader: StateReader) {
    this.#reader = reader;
  }

  get index(): number {
    return this.#reader.index;
  }

  get placementIndex(): number {
    return Math.max(...PLACEMENT_TABLES.map((table) => this.#reader.tableIndex(table)));
  }

  get configuration(): SchedulerConfiguration {
    return schedulerConfiguration(this.#reader);
  }

  readonly volumes: VolumeState = {
    isReady: (volumeId) => this.#reader.get(HOST_VOLUMES, volumeId)?.step === 'keep',
    claimedNodes: (...key) => this.#claims(...key).map(({ nodeId }) => nodeId),
    claims: (...key) => this.#claims(...key),
  };

  readonly csi: CsiState = {
    volume: (namespace, id) => this.#reader.get(CSI_VOLUMES, csiVolumeKey(namespace, id)),
    users: (namespace, id) => this.#reader.find(ALLOCATIONS, 'csiVolume', csiVolumeKey(namespace, id)),
  };

  /** @internal */
  get ingress(): IngressPlace | undefined {
    this.#ingress ??= { place: readIngressPlace(this.#reader) };
    return this.#ingress.place;
  }

  /** @internal */
  holdsPlace(namespace: string, id: string): boolean {
    return isIngress(namespace, id);
  }

  /** @internal */
  ingressOn(nodeId: string): TaskGroup | undefined {
    return groupOn(this.ingress, nodeId);
  }

  /** @internal */
  isServed(namespace: string): boolean {
    return this.ingress?.namespaces.includes(namespace) === true;
  }

  #claims(job: JobKey, group: string, volumeName: string): ReturnType<NonNullable<VolumeState['claims']>> {
    return [...this.#reader.find(VOLUME_CLAIMS, 'job', jobKey(job))]
      .filter((claim) => claim.taskGroup === group && claim.volumeName === volumeName)
      .toSorted((a, b) => a.modifyIndex - b.modifyIndex)
      .flatMap(({ volumeId, allocationId, allocationName }) => {
        const nodeId = this.#reader.get(HOST_VOLUMES, volumeId)?.nodeId;
        return nodeId === undefined ? [] : { nodeId, allocationId, allocationName };
      });
  }

  /** An imported job that must not run is shown as stopped, so that no scheduler or plan places it. */
  job(namespace: string, id: string): Job | undefined {
    const row = this.#reader.get(JOBS, jobKey({ namespace, id }));
    const job = row && jobOfRow(this.#reader, row);
    return job !== undefined && row?.imported !== undefined ? { ...job, stop: true } : job;
  }

  jobVersion(namespace: string, id: string, jobModifyIndex: number): Job | undefined {
    return jobVersion(this.#reader, { namespace, id }, jobModifyIndex);
  }

  evaluation(id: string): Evaluation | undefined {
    return this.#reader.get(EVALUATIONS, id);
  }

  allocation(id: string): Allocation | undefined {
    return this.#reader.get(ALLOCATIONS, id);
  }

  allocationsOfJob(namespace: string, id: string): readonly Allocation[] {
    return [...allocationsOfJob(this.#reader, { namespace, id })];
  }

  deploymentsOfJob(namespace: string, id: string): readonly Deployment[] {
    const all = [...this.#reader.find(DEPLOYMENTS, 'job', jobKey({ namespace, id }))];
    return all.toSorted((a, b) => b.createIndex - a.createIndex);
  }

  /** @internal */
  deploymentById(id: string): Deployment | undefined {
    return this.#reader.get(DEPLOYMENTS, id);
  }

  allocationsOfNode(nodeId: string): readonly Allocation[] {
    return [...this.#reader.find(ALLOCATIONS, 'node', nodeId)];
  }

  nodes(): Iterable<Node> {
    return this.#reader.rows(NODES);
  }

  node(id: string): Node | undefined {
    return this.#reader.get(NODES, id);
  }

  evaluations(): Iterable<Evaluation> {
    return this.#reader.range(EVALUATIONS);
  }

  allocations(): Iterable<Allocation> {
    return this.#reader.range(ALLOCATIONS);
  }

  deployments(): Iterable<Deployment> {
    return this.#reader.range(DEPLOYMENTS);
  }

  lookup(): CoreLookup {
    return coreLookup(this.#reader);
  }

  /** An app keeps its jobs as a tag does. */
  hasTag(job: JobKey): boolean {
    const marks = this.#reader.get(JOBS, jobKey(job))?.marks ?? {};
    return Object.values(marks).some(({ versionTag }) => versionTag !== undefined) || isKeptForApp(this.#reader, job);
  }

  hasClaims(job: JobKey): boolean {
    const [claim] = claimsOfJob(this.#reader, job);
    return claim !== undefined;
  }

  *jobs(): Iterable<Job> {
    for (const row of this.#reader.range(JOBS)) yield jobOfRow(this.#reader, row);
  }
}

/** The current scheduler configuration, or the default one. */
export function schedulerConfiguration(reader: StateReader): SchedulerConfiguration {
  return reader.get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY) ?? DEFAULT_SCHEDULER_CONFIGURATION;
}

/** Presents the indexes of the state to garbage collection. */
const coreLookup = (reader: StateReader): CoreLookup => ({
  job: (key) => readJob(reader, key),
  allocation: (id) => reader.get(ALLOCATIONS, id),
  evaluationsOfJob: (key) => evaluationsOfJob(reader, key),
  allocationsOfJob: (key) => allocationsOfJob(reader, key),
  deploymentsOfJob: (key) => deploymentsOfJob(reader, key),
  allocationsOfEvaluation: (id) => reader.find(ALLOCATIONS, 'evaluation', id),
  allocationsOfNode: (id) => reader.find(ALLOCATIONS, 'node', id),
});
