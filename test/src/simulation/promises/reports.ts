// What `job status` and `eval status` say about work that waits is true.
import type { Allocation, Evaluation, Job, Node } from '@steppe/domain';
import type { AllocMetric } from '@steppe/domain/internal';
import { groupSummaries } from '@steppe/region/internal';
import { EVALUATIONS } from '@steppe/state';
import { ALLOCATIONS, NODES, SCALING_POLICIES } from '@steppe/state/internal';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isOnEveryNode, VOLUME } from '../job-file.js';
import {
  allocationsOf,
  awaitsPromotion,
  deploymentOf,
  hasEnded,
  holdsSlot,
  isActive,
  isLive,
  isRunning,
  jobIn,
} from '../rows.js';
import { expectThat, type View } from './ledger.js';
import { hasStaticPort } from './ports.js';
import {
  hasDrivers,
  hasNetworks,
  isAllowedOn,
  isInDatacenters,
  isInPool,
  isOpenFor,
  lackingResources,
  leavesPortOpen,
  meetsConstraints,
  type Spec,
} from './room.js';

export function checkSummary({ state }: View, job: Job): void {
  const open = state
    .rows(EVALUATIONS)
    .filter(({ jobId, status }) => jobId === job.id && ['blocked', 'pending'].includes(status));
  const blocked = open.filter(({ status }) => status === 'blocked');
  expectThat(isOnEveryNode(job) || blocked.length <= 1, 'a job has one blocked evaluation', job.id);
  const [, holder] =
    /holds it with allocation (\w+)/.exec(JSON.stringify(blocked.map(({ failedTgAllocs }) => failedTgAllocs))) ?? [];
  const holds =
    holder === undefined || state.rows(ALLOCATIONS).some((each) => each.id.startsWith(holder) && !hasEnded(each));
  expectThat(holds, 'the causes of a failed placement are true', `${job.id} waits for the port of ${holder}`);
  const deployment = deploymentOf(state, job);
  const isRunningJob =
    job.type === 'system' ||
    allocationsOf(state, job.id).some(isLive) ||
    (deployment !== undefined && isActive(deployment));
  const mayPlace = ({ id, waitUntilMs, triggeredBy }: (typeof open)[number]): boolean =>
    waitUntilMs === 0 ||
    (!job.stop &&
      triggeredBy !== 'max-disconnect-timeout' &&
      allocationsOf(state, job.id).some(
        (each) =>
          each.followupEvalId === id &&
          each.nextAllocation === '' &&
          job.taskGroups.some(({ name, count }) => name === each.taskGroup && count !== 0) &&
          (triggeredBy === 'alloc-failure'
            ? each.clientStatus !== 'complete'
            : each.clientStatus === 'failed' &&
              each.desiredStatus === 'run' &&
              (job.type !== 'batch' || each.jobModifyIndex === job.jobModifyIndex)),
      ));
  const status = isRunningJob ? 'running' : open.some(mayPlace) ? 'pending' : 'dead';
  expectThat(
    job.status === status || (job.status === 'pending' && open.length === 0 && status === 'dead'),
    'the status of a job is true',
    `${job.id} is ${status}, not ${job.status}`,
  );
  const summaries = groupSummaries(state, job);
  for (const { name, count = 1 } of job.taskGroups) {
    const own = allocationsOf(state, job.id, name);
    const { Queued = 0, Running = 0 } = summaries[name] ?? {};
    const detail = `${job.id}.${name} has ${Queued} queued`;
    expectThat(
      Running === own.filter(({ clientStatus }) => clientStatus === 'running').length,
      'the summary is true',
      detail,
    );
    if (isOnEveryNode(job) || deployment?.status === 'failed' || deployment?.status === 'paused') continue;
    const current = own.filter((each) => holdsSlot(each) && each.jobModifyIndex === job.jobModifyIndex);
    const isPlain = own
      .filter(holdsSlot)
      .every((each) => current.includes(each) && isRunning(each) && !each.deploymentStatus?.canary);
    const isCut = own.some((each) => each.clientStatus === 'lost' || each.desiredDescription.includes('tainted'));
    if (own.some((each) => each.awaitsSuccessor && isLive(each))) continue;
    if (!isPlain || isCut || deployment?.taskGroups[name]?.desiredCanaries || awaitsPromotion(state, job, name))
      continue;
    expectThat(Queued === count - current.length, 'the summary is true', detail);
  }
}

/** An autoscaler finds the policies of a job, but none of its launches. */
export function checkPolicies({ state }: View, job: Job): void {
  const stored = [...state.find(SCALING_POLICIES, 'job', `${job.namespace}/${job.id}`)];
  const wanted = job.parentId === '' ? job.taskGroups.filter(({ scaling }) => scaling !== undefined) : [];
  expectThat(stored.length === wanted.length, 'a job has its scaling policies', job.id);
}

/** Whether a node supports each kind of cause. */
function supports(view: View, node: Node, spec: Spec): Readonly<Record<string, boolean>> {
  const { job, group } = spec;
  const isCandidate = isOpenFor(view.state, node, job) && isInPool(node, job) && isInDatacenters(node, job);
  const lacking =
    isCandidate && isAllowedOn(node, spec)
      ? lackingResources(view, node, spec, (each: Allocation) => !hasEnded(each))
      : [];
  return {
    ...Object.fromEntries(lacking.map((kind) => [kind, true])),
    nodes: !isOpenFor(view.state, node, job),
    pool: !isInPool(node, job),
    datacenter: !isInDatacenters(node, job),
    driver: isCandidate && !hasDrivers(node, group),
    network: isCandidate && (!hasNetworks(node, group) || leavesPortOpen(node, group)),
    constraint: isCandidate && !meetsConstraints(node, spec),
    distinct:
      isCandidate &&
      [job, group].some(({ constraints }) => constraints.some(({ operand }) => operand.startsWith('distinct'))),
    volume: VOLUME in group.volumes,
    csi: CSI_LABEL in group.volumes,
  };
}

const total = (counts: Readonly<Record<string, number>>): number => Object.values(counts).reduce((a, b) => a + b, 0);

function checkTallies(nodes: readonly Node[], metric: AllocMetric, detail: string): void {
  const { nodesFiltered, nodesExhausted, constraintFiltered, dimensionExhausted, classFiltered, classExhausted } =
    metric;
  const classes = [...Object.keys(classFiltered), ...Object.keys(classExhausted)];
  const addsUp =
    total(constraintFiltered) === nodesFiltered &&
    total(dimensionExhausted) === nodesExhausted &&
    total(classFiltered) <= nodesFiltered &&
    total(classExhausted) <= nodesExhausted &&
    classes.every((name) => name !== '' && nodes.some(({ nodeClass }) => nodeClass === name));
  expectThat(addsUp, 'the counts of a failed placement are true', detail);
}

/** Checks an evaluation that has changed nothing, so that the state that it has read explains its failures. */
export function checkCauses(view: View, { jobId, failedTgAllocs }: Evaluation): void {
  const { state } = view;
  const job = jobIn(state, jobId);
  for (const [name, metric] of Object.entries(failedTgAllocs)) {
    const group = job?.taskGroups.find((each) => each.name === name);
    // An older version may be the one that lacks room.
    const hasOneVersion = allocationsOf(state, jobId).every((each) => each.jobModifyIndex === job?.jobModifyIndex);
    if (job === undefined || group === undefined || !hasOneVersion || deploymentOf(state, job)?.status === 'failed')
      continue;
    const nodes = state.rows(NODES);
    const detail = `${jobId}.${name}: ${JSON.stringify(metric)}`;
    const { causes = [], nodesEvaluated, nodesFiltered, nodesExhausted, nodesInPool } = metric;
    const facts = nodes.map((node) => supports(view, node, { job, group }));
    const isTrue = causes.every(
      ({ kind, nodes: count }) => facts.filter((each) => each[kind]).length >= Math.min(count, nodes.length),
    );
    expectThat(causes.length > 0 && isTrue, 'the causes of a failed placement are true', detail);
    const port = hasStaticPort(group) ? 'reserved port collision' : 'dynamic port selection failed';
    const kindOf = (dimension: string): string =>
      dimension.includes(port) ? 'port' : dimension.replace('max allocation exceeded', 'allocations');
    const isExhausted = Object.keys(metric.dimensionExhausted).every((name) =>
      facts.some((each) => each[kindOf(name)]),
    );
    expectThat(isExhausted, 'the exhausted dimensions are true', detail);
    checkTallies(nodes, metric, detail);
    if (isOnEveryNode(job)) continue;
    const inPool = nodes.filter((node) => isOpenFor(view.state, node, job) && isInPool(node, job));
    const addsUp =
      nodesInPool === inPool.length &&
      nodesEvaluated >= inPool.filter((node) => isInDatacenters(node, job)).length &&
      nodesEvaluated === nodesFiltered + nodesExhausted &&
      total(metric.nodesAvailable) === inPool.filter((node) => isInDatacenters(node, job)).length;
    expectThat(addsUp, 'the counts of a failed placement are true', detail);
    const lacking = ['cpu', 'memory', 'disk'].filter((kind) => facts.some((each) => each[kind]));
    const isComplete = nodesFiltered > 0 || lacking.every((kind) => causes.some((each) => each.kind === kind));
    expectThat(isComplete, 'the causes name every resource that is short', detail);
  }
}
