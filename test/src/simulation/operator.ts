import { NAMESPACE_WIRE, type SchedulerConfiguration } from '@steppe/domain';
import { Deployments, JobRegistry, NodeAvailability } from '@steppe/region';
import {
  AllocationStops,
  decodeVolume,
  ForcedGc,
  HostVolumes,
  JobDispatches,
  Namespaces,
  NodeOperations,
  PeriodicJobs,
  SchedulerSettings,
} from '@steppe/region/internal';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { breakDisk, createVolume, loseDisk, startDeletion } from './csi/volume-steps.js';
import { asEarlyRelease } from './early-release.js';
import type { Step } from './history.js';
import { CERTIFICATES, jobOf, VOLUME, type JobFile } from './job-file.js';
import { ModelNode } from './model-node.js';
import type { Region } from './region.js';
import { allocationsOf, configurationOf, deploymentOf, INGRESS, isActive, isRunning, jobIn, keyOf } from './rows.js';
import type { Server } from './server.js';
import { SECOND } from './time.js';

type JobStep = Extract<Step, { job: string }>;
type NodeStep = Extract<Step, { node: string }>;

const WRITE = { isManagement: true, enforceIndex: undefined, evalPriority: 0, noShutdownDelay: false };
const DISPATCH = { payload: '', meta: {}, idPrefix: '', priority: 0, idempotencyToken: '' };
const CAPABILITIES = ['single-node-writer', 'single-node-single-writer', 'single-node-reader-only'].map(
  (AccessMode) => ({
    AccessMode,
    AttachmentMode: 'file-system',
  }),
);

/** Performs the steps of a history, through the services behind the HTTP API. */
export class Operator {
  readonly #region: Region;
  readonly #files = new Map<string, JobFile>();

  constructor(region: Region) {
    this.#region = region;
  }

  /** @returns why the servers have refused the step, if they have */
  async perform(step: Step): Promise<string | undefined> {
    try {
      if ('job' in step) await this.#region.request((server) => this.#onJob(step, server));
      else if ('node' in step) await this.#onNode(step);
      else await this.#onRegion(step);
      return undefined;
    } catch (error) {
      if (!isSteppeError(error)) throw error;
      return error.message;
    }
  }

  async #onRegion(step: Exclude<Step, JobStep | NodeStep>): Promise<unknown> {
    const region = this.#region;
    switch (step.do) {
      case 'wait':
        return region.wait(step.seconds * SECOND);
      case 'new-leader':
        return region.replaceLeader(step.seconds * SECOND);
      case 'lose-leadership':
        return region.suspendLeader(step.seconds * SECOND);
      case 'pause-broker':
        return this.#pauseBroker(step.seconds * SECOND);
      case 'track-rejections':
        region.tracksRejections = true;
        return region.replaceLeader(0);
      case 'upgrade':
        return region.replaceLeader(0, asEarlyRelease);
      case 'break-disk':
        return breakDisk(region, step);
      case 'gc':
        return region.request((server) => server.get(ForcedGc).request());
      case 'slow-commits':
        return (region.maxCommitMs = 400);
      case 'create-volume':
        return createVolume(region, step);
      case 'delete-volume':
        return startDeletion(region, step.volume);
      case 'lose-disk':
        return loseDisk(region, step.volume);
      case 'storage-faults':
        return (region.storage.faultyUntilMs = region.nowMs + step.seconds * SECOND);
      case 'enable-preemption':
      case 'disable-preemption': {
        const isOn = step.do === 'enable-preemption';
        return this.#configure({ preemption: { system: isOn, sysbatch: isOn, batch: isOn, service: isOn } });
      }
      case 'spread-load':
        return this.#configure({ algorithm: 'spread' });
      case 'oversubscribe':
        return this.#configure({ memoryOversubscription: true });
      case 'compare-few':
        return this.#configure({ nodeLimitForFeasibilityChecks: 3 });
      case 'delay-plan':
      case 'delay-commit':
      case 'fail-commit':
      case 'lose-commit-reply':
        return region.mishaps.add(step.do);
      case 'await-plan':
        region.mishaps.add('delay-plan');
        for (let left = 500; left > 0 && region.mishaps.has('delay-plan'); left -= 1) await region.wait(200);
        return undefined;
      case 'await-call':
        for (let left = 200; left > 0 && !region.storage.isBusy; left -= 1) await region.wait(200);
        return undefined;
      default:
        throw unknownStep(step);
    }
  }

  #pauseBroker(ms: number): Promise<unknown> {
    const region = this.#region;
    region.resumedAtMs = region.nowMs + ms;
    const ticker = region.time.clock.setTicker(SECOND, () => {
      const configuration = configurationOf(region.state);
      if (region.nowMs < region.resumedAtMs) return;
      if (!configuration.pauseEvalBroker) return ticker.cancel();
      region.resumedAtMs = region.nowMs;
      const settings = region.leader?.get(SchedulerSettings);
      settings?.set({ ...configuration, pauseEvalBroker: false }, undefined).catch(() => undefined);
    });
    return this.#configure({ pauseEvalBroker: true });
  }

  #configure(changes: Partial<SchedulerConfiguration>): Promise<unknown> {
    const configuration = { ...configurationOf(this.#region.state), ...changes };
    return this.#region.request((server) => server.get(SchedulerSettings).set(configuration, undefined));
  }

  async #onJob(step: JobStep, server: Server): Promise<unknown> {
    const key = keyOf(step.job);
    const jobs = server.get(JobRegistry);
    const job = jobIn(this.#region.state, step.job);
    switch (step.do) {
      case 'run':
      case 'resubmit': {
        const file = { ...this.#files.get(step.job), ...('with' in step && step.with) };
        this.#files.set(step.job, file);
        if (job === undefined && key.namespace !== 'default')
          await server.get(Namespaces).upsert({ ...NAMESPACE_WIRE.empty, name: key.namespace });
        return jobs.register(jobOf(step.job, file), { ...WRITE, preserveCounts: false, preserveResources: false });
      }
      case 'scale':
        return jobs.scale(key, {
          ...WRITE,
          group: 'app',
          count: step.count,
          event: { error: false, message: '', meta: {} },
        });
      case 'stop':
      case 'purge':
        return jobs.deregister(key, { ...WRITE, purge: step.do === 'purge' });
      case 'revert':
        return job && jobs.revert(key, { ...WRITE, version: Math.max(0, job.version - 1 - step.nth) });
      case 'evaluate':
      case 'force-reschedule':
        return jobs.evaluate(key, { forceReschedule: step.do === 'force-reschedule' });
      case 'tag':
        return jobs.tagVersion(key, { name: 'good', description: '', version: undefined });
      case 'launch':
        return job?.periodic
          ? server.get(PeriodicJobs).force(key)
          : server.get(JobDispatches).dispatch(key, DISPATCH, WRITE);
      default:
        return this.#onRunningJob(step, server);
    }
  }

  async #onRunningJob(step: JobStep, server: Server): Promise<unknown> {
    const { state, nodes, runningTasks } = this.#region;
    const job = jobIn(state, step.job);
    const deploymentId = (job && deploymentOf(state, job)?.id) ?? '';
    const tasks = runningTasks
      .filter((task) => (task.job.parentId || task.job.id) === step.job)
      .toSorted((a, b) => (a.allocation.name < b.allocation.name ? -1 : 1));
    const chosen = 'nth' in step ? tasks[step.nth % tasks.length] : undefined;
    switch (step.do) {
      case 'promote':
        return server.get(Deployments).promote(deploymentId, { groups: 'all' });
      case 'promote-second-group':
        return server.get(Deployments).promote(deploymentId, { groups: ['aux'] });
      case 'fail':
        return server.get(Deployments).fail(deploymentId);
      case 'fail-outdated': {
        const outdated = state
          .rows(DEPLOYMENTS)
          .find((each) => each.jobId === step.job && isActive(each) && each.id !== deploymentId);
        return server.get(Deployments).fail(outdated?.id ?? '');
      }
      case 'pause':
      case 'resume':
        return server.get(Deployments).pause(deploymentId, step.do === 'pause');
      case 'crash':
        return chosen?.crash();
      case 'restart-task':
        return chosen?.restartInPlace();
      case 'mark-healthy':
      case 'mark-unhealthy': {
        const members = allocationsOf(state, step.job).filter((each) => each.deploymentId === deploymentId);
        const unjudged = members.filter((each) => isRunning(each) && each.deploymentStatus?.healthy === undefined);
        const healthy = step.do === 'mark-healthy' ? unjudged.map(({ id }) => id) : [];
        return server
          .get(Deployments)
          .setHealth(deploymentId, { healthy, unhealthy: chosen ? [chosen.allocation.id] : [] });
      }
      case 'finish':
        return chosen?.finish();
      case 'stop-allocation':
        return server.get(AllocationStops).stop(chosen?.allocation.id ?? '', { ...WRITE, reschedule: false });
      case 'rotate-secret':
        return Promise.all(tasks.map(async (task) => nodes.get(task.allocation.nodeId)?.restart(task)));
      default:
        throw unknownStep(step);
    }
  }

  async #onNode(step: NodeStep): Promise<unknown> {
    const region = this.#region;
    const node = region.nodes.get(step.node);
    switch (step.do) {
      case 'configure':
        return node === undefined ? this.#addNode(step) : node.configure(step.with);
      case 'disconnect':
      case 'reconnect':
        if (node !== undefined) node.isConnected = step.do === 'reconnect';
        return node?.connectionChanged();
      case 'host-ingress':
        return region.request(async (server) => {
          await server.get(Namespaces).upsert({ ...NAMESPACE_WIRE.empty, name: INGRESS });
          const volume = decodeVolume({ Name: CERTIFICATES, Namespace: INGRESS, NodeID: step.node });
          return server.get(HostVolumes).create(volume, new AbortController());
        });
      case 'restart-agent':
        return void node?.stopForRestart();
      case 'lie':
        return node?.lie();
      case 'purge-node':
        region.time.polling.runFor(60 * SECOND);
        return region.request((server) => server.get(NodeOperations).purge(step.node));
      case 'disable':
        return region.request((server) => server.get(NodeAvailability).setEligibility(step.node, 'ineligible'));
      case 'drain':
      case 'enable': {
        const spec =
          step.do === 'drain'
            ? { deadlineMs: step.deadline * SECOND, ignoreSystemJobs: step.keepsSystem === true }
            : undefined;
        return region.request((server) =>
          server.get(NodeAvailability).setDrain(step.node, { spec, markEligible: true, meta: {} }),
        );
      }
      default:
        throw unknownStep(step);
    }
  }

  async #addNode({ node: id, with: machine }: Extract<Step, { do: 'configure' }>): Promise<void> {
    const region = this.#region;
    const node = new ModelNode(id, region);
    region.nodes.set(id, node);
    node.configure(machine);
    await region.wait(2 * SECOND);
    if (machine.hasVolume !== true) return;
    const volume = decodeVolume({
      Name: VOLUME,
      NodeID: id,
      RequestedCapabilities: CAPABILITIES.slice(0, id === 'n2' ? 2 : 3),
    });
    await region.request((server) => server.get(HostVolumes).create(volume, new AbortController()));
  }
}

const unknownStep = (step: Step): Error => new RangeError(`unknown step ${JSON.stringify(step)}`);
