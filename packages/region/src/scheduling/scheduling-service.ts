import type { Allocation } from '@steppe/domain';
import { INGRESS_JOB, isClientTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import type { Logger, Phase, Startable } from '@steppe/runtime';
import type { SchedulingLeader } from '@steppe/scheduler';
import { isInService } from '@steppe/scheduler/internal';
import {
  EVALUATIONS,
  JOBS,
  type Commit,
  type Leadership,
  type Mutation,
  type StateSnapshot,
  type StateStore,
} from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_VOLUMES,
  HOST_VOLUMES,
  jobKey,
  NODES,
  SCHEDULER_CONFIGURATION,
  VOLUME_CLAIMS,
} from '@steppe/state/internal';
import { groupOn, readIngressPlace } from './ingress-place.js';
import { jobOfAllocation } from './job-rows.js';

export interface SchedulingServiceDeps {
  readonly leader: SchedulingLeader;
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly logger: Logger;
}

/** Starts and stops scheduling as this server gains and loses leadership, and feeds it state changes. */
export class SchedulingService implements Startable {
  readonly name = 'scheduling';
  /** Starts before the work phase, in which leadership is gained and workers run, and stops after it. */
  readonly phase: Phase = 'membership';
  readonly #deps: SchedulingServiceDeps;
  readonly #unlisten: (() => void)[] = [];
  /** The state after the previous commit, because a commit does not include the contents of deleted rows. */
  #previous: StateSnapshot | undefined;

  constructor(deps: SchedulingServiceDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { leadership, state } = this.#deps;
    this.#previous = state.snapshot();
    this.#unlisten.push(
      leadership.onDidChange((isLeader) => this.#onLeadershipChange(isLeader)),
      state.onDidCommit((commit) => this.#onCommit(commit)),
    );
    this.#onLeadershipChange(leadership.isLeader);
  }

  async stop(): Promise<void> {
    for (const unlisten of this.#unlisten.splice(0)) unlisten();
    this.#deps.leader.lose();
  }

  #onLeadershipChange(isLeader: boolean): void {
    const { leader, logger } = this.#deps;
    if (isLeader === leader.isLeading) return;
    if (isLeader) leader.gain();
    else leader.lose();
    logger.debug(isLeader ? 'started scheduling as leader' : 'stopped scheduling after losing leadership');
  }

  #onCommit(commit: Commit | undefined): void {
    const { leader, state } = this.#deps;
    const before = this.#previous;
    const snapshot = (this.#previous = state.snapshot());
    if (!leader.isLeading) return;
    if (commit === undefined) {
      // The state was reset, so everything in progress is outdated.
      leader.lose();
      leader.gain();
      return;
    }
    for (const { table, key } of commit.mutations) {
      const evaluation = table === EVALUATIONS.name ? snapshot.get(EVALUATIONS, key) : undefined;
      if (evaluation !== undefined) leader.feed.announce(evaluation, (id) => snapshot.get(NODES, id));
    }
    for (const mutation of commit.mutations) {
      this.#onMutation(mutation, snapshot, before);
      this.#feedCsiVolumes(mutation, snapshot, before);
    }
    if (before !== undefined && commit.mutations.some(affectsIngress)) this.#feedIngress(snapshot, before);
    if (commit.mutations.some(affectsAllNodes)) {
      for (const node of snapshot.rows(NODES)) if (isInService(node)) leader.feed.roomOn(node, snapshot.index);
    }
  }

  /** Its node has room once the ingress is changed or stopped, even if no allocation ends. */
  #feedIngress(snapshot: StateSnapshot, before: StateSnapshot): void {
    const [old, current] = [before, snapshot].map(readIngressPlace);
    for (const id of old?.nodeIds ?? []) {
      const node = snapshot.get(NODES, id);
      if (node !== undefined && groupOn(current, id) !== old?.group)
        this.#deps.leader.feed.roomOn(node, snapshot.index);
    }
  }

  /** A volume or the end of a claim helps on other nodes too, whatever their class. */
  #feedCsiVolumes({ op, table, key }: Mutation, snapshot: StateSnapshot, before: StateSnapshot | undefined): void {
    const { feed } = this.#deps.leader;
    const reader = op === 'delete' ? before : snapshot;
    const volume = table === CSI_VOLUMES.name ? reader?.get(CSI_VOLUMES, key) : undefined;
    if (volume !== undefined) feed.csiVolumeChanged(volume.namespace, volume.id, snapshot.index);
    const user = table === ALLOCATIONS.name ? reader?.get(ALLOCATIONS, key) : undefined;
    if (user?.csiClaims === undefined || (op !== 'delete' && !isTerminalAllocation(user))) return;
    for (const { volumeId } of user.csiClaims) feed.csiVolumeChanged(user.namespace, volumeId, snapshot.index);
  }

  #onMutation({ op, table, key }: Mutation, snapshot: StateSnapshot, before: StateSnapshot | undefined): void {
    const { leader } = this.#deps;
    switch (table) {
      case EVALUATIONS.name: {
        const evaluation = snapshot.get(EVALUATIONS, key);
        if (evaluation !== undefined) leader.feed.written([evaluation]);
        return;
      }
      case NODES.name: {
        const node = snapshot.get(NODES, key);
        if (node === undefined) leader.feed.nodeDeleted(key);
        else if (isInService(node)) leader.feed.roomOn(node, snapshot.index);
        // Blocked evaluations may name the allocations of a node that has left its class as their cause.
        const old = before?.get(NODES, key);
        if (old !== undefined && old.status !== 'down' && old.computedClass !== node?.computedClass)
          leader.feed.roomOn(old, snapshot.index);
        return;
      }
      case HOST_VOLUMES.name: {
        const volume = snapshot.get(HOST_VOLUMES, key);
        const node = volume?.step === 'keep' ? snapshot.get(NODES, volume.nodeId) : undefined;
        if (node !== undefined && isInService(node)) leader.feed.roomOn(node, snapshot.index);
        return;
      }
      case ALLOCATIONS.name: {
        const allocation = (op === 'delete' ? before : snapshot)?.get(ALLOCATIONS, key);
        const node = allocation === undefined ? undefined : snapshot.get(NODES, allocation.nodeId);
        if (allocation === undefined || node === undefined) return;
        if (hasLowerPriority(allocation, before, snapshot)) leader.feed.roomOn(node, snapshot.index);
        else if (op !== 'delete') leader.feed.reported(allocation, node, snapshot.index);
        else if (!isClientTerminal(allocation)) leader.feed.roomOn(node, snapshot.index);
        return;
      }
      case JOBS.name:
        if (op === 'delete') {
          const slash = key.indexOf('/');
          leader.feed.jobEnded(key.slice(0, slash), key.slice(slash + 1));
        }
        return;
      case SCHEDULER_CONFIGURATION.name:
        leader.configured();
        return;
      default:
    }
  }
}

const affectsIngress = ({ table, key }: Mutation): boolean =>
  table === HOST_VOLUMES.name || (table === JOBS.name && key === jobKey(INGRESS_JOB));

/** A group without its claim may be placed on any node, and so may one that is now allowed to preempt. */
const affectsAllNodes = ({ op, table }: Mutation): boolean =>
  (op === 'delete' && table === VOLUME_CLAIMS.name) || table === SCHEDULER_CONFIGURATION.name;

/** Whether an in-place update may have made an allocation preemptible. */
function hasLowerPriority(allocation: Allocation, before: StateSnapshot | undefined, after: StateSnapshot): boolean {
  const old = before?.get(ALLOCATIONS, allocation.id);
  if (before === undefined || old === undefined || old.jobModifyIndex === allocation.jobModifyIndex) return false;
  return (jobOfAllocation(after, allocation)?.priority ?? 0) < (jobOfAllocation(before, old)?.priority ?? 0);
}
