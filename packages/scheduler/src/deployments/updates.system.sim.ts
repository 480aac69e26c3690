import { expect, test } from '@jest/globals';
import type { Deployment } from '@steppe/domain';
import {
  DEPLOYMENT_TEXTS,
  isActiveDeployment,
  isCanarying,
  isServerTerminal,
  isTerminalAllocation,
} from '@steppe/domain/internal';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { SimulatedRegion } from '../testing/simulated-region.js';
import { BEHAVIOURS, SimulatedTasks } from '../testing/simulated-tasks.js';
import { failedDeployment } from './deployment-failure.js';
import type { DeploymentView } from './deployment-store.js';
import { pausedOrResumed } from './running-deployment.js';
import { promotion } from './promotion.js';

/** How many updates are made; see test/README.md. */
const UPDATES = Number(process.env['STEPPE_TEST_UPDATES'] ?? 300);
const UPDATES_PER_REGION = 25;
const HARDSHIP = { loss: 0.02, maxDelayMs: 100, maxLagMs: 200, slowness: 0.01 };
const JOBS = ['api', 'shop', 'web'];
const SECOND = 1_000_000_000;
const LOOK_MS = 500;
/** Long enough for evaluations that have failed to be repeated, and for every deadline. */
const QUIET_MS = 1_500_000;

/** A new version of a job: another task, perhaps another count, and any rules for its update. */
function randomVersion(sim: SimulatedRegion, id: string) {
  const canary = sim.chance(0.4) ? 1 + sim.below(3) : 0;
  const group = {
    Count: 1 + sim.below(5),
    ReschedulePolicy: sim.chance(0.5)
      ? { Unlimited: true, Delay: 5 * SECOND, DelayFunction: 'constant' }
      : { Attempts: 0, Unlimited: false },
    Update: {
      MaxParallel: 1 + sim.below(3),
      Canary: canary,
      AutoPromote: canary > 0 && sim.chance(0.5),
      AutoRevert: sim.chance(0.5),
      ProgressDeadline: sim.chance(0.1) ? 0 : 400 * SECOND,
    },
  };
  const task = {
    Config: { command: sim.pick(BEHAVIOURS) },
    Env: { V: `${sim.below(1_000)}` },
    Resources: { CPU: 100, MemoryMB: 64 },
  };
  return jobOf({ ID: id, TaskGroups: [groupOf(group, task)] });
}

const activeOnes = (sim: SimulatedRegion): readonly Deployment[] => sim.region.deployments().filter(isActiveDeployment);

/** Does what an operator would do for a deployment that is waiting. */
async function help(sim: SimulatedRegion, { id }: Deployment): Promise<void> {
  const nowMs = sim.clock.now();
  await sim.deployments.change([id], (view) => {
    if (view.deployment.status === 'paused') return { deployment: pausedOrResumed(view.deployment, false, nowMs) };
    if (!Object.values(view.deployment.taskGroups).some(isCanarying)) return undefined;
    const { change, problems } = promotion(view, { groups: 'all', nowMs });
    if (problems.length === 0) return change;
    // A canary that was healthy has failed since, and nothing replaces it.
    return isHopeless(view) ? failedDeployment(view, { text: DEPLOYMENT_TEXTS.failedByRequest }) : undefined;
  });
}

const isHopeless = ({ allocations, job }: DeploymentView): boolean =>
  job?.taskGroups[0]?.reschedulePolicy?.unlimited === false &&
  allocations.some((each) => each.clientStatus === 'failed' && !isServerTerminal(each));

async function disturb(sim: SimulatedRegion): Promise<void> {
  const dice = sim.random.next();
  const node = sim.pick([...sim.region.state().nodes()]);
  const deployment = sim.pick(activeOnes(sim));
  const server = sim.pick(sim.servers);
  if (dice < 0.3 && node !== undefined) {
    await sim.changeNode({ ...node, status: node.status === 'ready' ? 'down' : 'ready' });
  } else if (dice < 0.5) sim.lead(sim.pick([undefined, ...sim.servers]));
  else if (dice < 0.6 && server !== undefined) sim.crash(server);
  else if (dice < 0.9 && deployment !== undefined) await help(sim, deployment);
  else if (deployment !== undefined) {
    const nowMs = sim.clock.now();
    await sim.deployments.change([deployment.id], (view) => ({
      deployment: pausedOrResumed(view.deployment, true, nowMs),
    }));
  }
}

async function pass(sim: SimulatedRegion, tasks: SimulatedTasks, ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += LOOK_MS) {
    await tasks.look();
    await sim.clock.advance(LOOK_MS);
  }
}

/** What is still unfinished although nothing blocks it any more. */
function unfinished(sim: SimulatedRegion): readonly string[] {
  const running = activeOnes(sim).map((each) => `the deployment of ${each.jobId} ${each.jobVersion} has not ended`);
  const state = sim.region.state();
  const missing = sim.jobs().flatMap((job) => {
    const [newest] = state.deploymentsOfJob(job.namespace, job.id);
    const live = state.allocationsOfJob(job.namespace, job.id).filter((each) => !isTerminalAllocation(each));
    const count = job.taskGroups[0]?.count ?? 1;
    if (newest?.status !== 'successful' || newest.jobVersion !== job.version) return [];
    const old = live.filter(({ jobVersion }) => jobVersion !== job.version);
    if (old.length > 0) return [`${job.id} still has ${old.length} allocations of older versions`];
    // Failed allocations may have to stay as they are.
    const isReplaced = job.taskGroups[0]?.reschedulePolicy?.unlimited === true;
    return live.length === count || !isReplaced ? [] : [`${job.id} has ${live.length} allocations instead of ${count}`];
  });
  return [...running, ...missing];
}

const REGIONS = Math.ceil(UPDATES / UPDATES_PER_REGION);

test(`updates keep their limits and end, whatever fails (${UPDATES} updates)`, async () => {
  let ended = 0;
  for (let seed = 1; seed <= REGIONS; seed += 1) {
    const sim = new SimulatedRegion(seed, HARDSHIP);
    const tasks = new SimulatedTasks(sim);
    sim.lead(sim.servers[0]);
    for (let i = 0; i < 3; i += 1) await sim.changeNode(nodeOf(`node-${i}`));
    for (let i = 0; i < UPDATES_PER_REGION; i += 1) {
      await sim.submit(randomVersion(sim, sim.pick(JOBS) ?? ''));
      await pass(sim, tasks, sim.below(sim.chance(0.3) ? 60_000 : 5_000));
      await disturb(sim);
    }
    sim.calm();
    tasks.shakiness = 0;
    for (const node of sim.region.state().nodes()) await sim.changeNode({ ...node, status: 'ready' });
    sim.lead(sim.servers[1]);
    for (let passedMs = 0; passedMs < QUIET_MS && unfinished(sim).length > 0; passedMs += 10_000) {
      await pass(sim, tasks, 10_000);
      for (const deployment of activeOnes(sim)) await help(sim, deployment);
    }
    const wrong = [...sim.problems, ...unfinished(sim)];
    ended += sim.region.deployments().length;
    await sim.stop();
    if (wrong.length > 0) throw new Error(`seed ${seed}:\n${wrong.join('\n')}\n\nhistory:\n${sim.history.join('\n')}`);
  }
  expect(ended).toBeGreaterThan(UPDATES / 2);
}, 3_600_000);
