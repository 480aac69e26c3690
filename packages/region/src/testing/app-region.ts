import { StorelessTokenResolver } from '@steppe/acl';
import { JOB_WIRE, type Job, type JobKey } from '@steppe/domain';
import type { JobAdmission } from '@steppe/extension';
import { coreEvaluation, FORCE_GC } from '@steppe/scheduler/internal';
import { APPS, jobKey, type AppRecord } from '@steppe/state/internal';
import { AppKeeper } from '../apps/app-keeper.js';
import { Apps } from '../apps/apps.js';
import { CronFollower } from '../apps/cron-follower.js';
import type { HandedRelease } from '../apps/handed-release.js';
import { JobAdmissions } from '../jobs/admission/job-admissions.js';
import { JobRegistry } from '../jobs/job-registry.js';
import { RegionFixture } from './region-fixture.js';

export const SHOP: JobKey = { namespace: 'default', id: 'shop' };
export const USER = {
  isManagement: false,
  enforceIndex: undefined,
  evalPriority: 0,
  preserveCounts: false,
  preserveResources: false,
};
const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 0,
  maxSourceBytes: 1_000,
  trackedVersions: 6,
};

const taskOf = (code: string, more: object): object => ({
  Name: 'app',
  Driver: 'raw_exec',
  Resources: { CPU: 10, MemoryMB: 10 },
  Config: { command: code },
  ...more,
});

export function serviceJob(code: string, { count = 1, crons = ['a'], task = {} } = {}): Job {
  const Meta = {
    steppe_deploy: 'true',
    steppe_deploy_cron: JSON.stringify(Object.fromEntries(crons.map((name) => [name, {}]))),
  };
  const group = {
    Name: 'web',
    Count: count,
    Update: { MaxParallel: 9, AutoRevert: true, ProgressDeadline: 0 },
    Tasks: [taskOf(code, task)],
  };
  return JOB_WIRE.decode(
    { ID: 'shop', Name: 'shop', Namespace: 'default', Type: 'service', Meta, TaskGroups: [group] },
    'Job',
  );
}

export function cronJob(name: string, code: string, task: object = {}): Job {
  const job = {
    ID: `shop/cron-${name}`,
    Name: name,
    Namespace: 'default',
    Type: 'batch',
    Meta: { steppe_deploy_app: 'shop' },
    Periodic: { Enabled: true, SpecType: 'cron', Specs: ['0 0 * * *'] },
    TaskGroups: [{ Name: 'command', Count: 1, Tasks: [taskOf(code, task)] }],
  };
  return JOB_WIRE.decode(job, 'Job');
}

/** A region with one node, and the services for the app `shop`. */
export class AppRegion extends RegionFixture {
  readonly jobs: JobRegistry;
  readonly apps: Apps;
  readonly keeper: AppKeeper;

  constructor(rules: readonly JobAdmission[] = []) {
    super();
    const { state, clock, random, logger, leadership } = this;
    const admissions = new JobAdmissions(SETTINGS, { rules, state, clock, logger });
    const deps = { state, clock, random, logger, leadership, admissions };
    const follower = new CronFollower(SETTINGS, {
      ...deps,
      resolver: new StorelessTokenResolver({ aclEnabled: false }),
    });
    this.jobs = new JobRegistry(SETTINGS, deps);
    this.apps = new Apps(SETTINGS, { ...deps, jobs: this.jobs, follower });
    this.keeper = new AppKeeper({ ...deps, follower });
  }

  override async start(): Promise<void> {
    await super.start();
    await this.keeper.start();
    await this.addNode('n1');
  }

  override async stop(): Promise<void> {
    await Promise.all([this.keeper.stop(), super.stop()]);
  }

  override async settle(ms = 3_000): Promise<void> {
    await this.beat('n1');
    await super.settle(ms);
  }

  get record(): AppRecord | undefined {
    return this.state.snapshot().get(APPS, jobKey(SHOP));
  }

  /** The command of a job, unless that is stopped or missing. */
  codeOf(id: string): unknown {
    const job = this.job(id);
    return job?.stop === false ? job.taskGroups[0]?.tasks[0]?.config['command'] : undefined;
  }

  async release(code: string, { count = 1, crons = ['a'] } = {}, more: Partial<HandedRelease> = {}): Promise<void> {
    const cronJobs = crons.map((name) => cronJob(name, code));
    const release = {
      kind: 'code',
      commit: code,
      claimedAuthor: '',
      spec: `{"code":"${code}"}`,
      cronJobs,
      ...more,
    } as const;
    await this.apps.release(serviceJob(code, { count, crons }), { ...USER, release });
    await this.settle();
  }

  /** Ends the rollout, if there is one. */
  async finish(isHealthy = true): Promise<void> {
    await this.settle();
    const open = this.live('shop').filter((each) => each.deploymentStatus?.healthy === undefined);
    for (const each of open.slice(0, isHealthy ? undefined : 1))
      await this.report(each, 'running', { isHealthy, atMs: this.clock.now(), deploymentId: each.deploymentId });
    await this.settle();
  }

  async scale(count: number): Promise<void> {
    await this.jobs.scale(SHOP, { ...USER, group: 'web', count, event: { error: false, message: '', meta: {} } });
    await this.settle();
  }

  async stopJob(id: string, purge = false): Promise<void> {
    await this.jobs.deregister({ ...SHOP, id }, { purge, evalPriority: 0, noShutdownDelay: false });
    await this.settle();
  }

  async collect(): Promise<void> {
    for (const each of this.allocations('shop'))
      if (each.desiredStatus === 'stop' && each.clientStatus !== 'complete') await this.report(each, 'complete');
    this.broker.enqueue(coreEvaluation(FORCE_GC, this.state.index, this.random));
    await this.settle();
  }
}
