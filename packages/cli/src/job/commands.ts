import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const JOB_GROUP: CommandGroup = {
  synopses: { job: 'work with jobs', 'job periodic': 'work with periodic jobs', 'job tag': 'manage job version tags' },
  commands: [
    {
      name: 'job action',
      alias: 'action',
      synopsis: 'run an action of a job in one of its tasks',
      load: async () => (await import('./action.js')).action,
    },
    {
      name: 'job allocs',
      synopsis: 'list the allocations of a job',
      load: async () => (await import('./job-allocs.js')).jobAllocs,
    },
    {
      name: 'job deployments',
      synopsis: 'list the deployments of a job',
      load: async () => (await import('./job-deployments.js')).jobDeployments,
    },
    {
      name: 'job dispatch',
      synopsis: 'dispatch a parameterized job',
      load: async () => (await import('./job-dispatch.js')).jobDispatch,
    },
    {
      name: 'job eval',
      synopsis: 'force an evaluation of a job',
      load: async () => (await import('./job-eval.js')).jobEval,
    },
    {
      name: 'job history',
      synopsis: 'list the versions of a job',
      load: async () => (await import('./job-history.js')).jobHistory,
    },
    {
      name: 'job init',
      synopsis: 'write an example job file',
      load: async () => (await import('./job-init.js')).jobInit,
    },
    {
      name: 'job inspect',
      alias: 'inspect',
      synopsis: 'show a job as JSON',
      load: async () => (await import('./job-inspect.js')).jobInspect,
    },
    {
      name: 'job logs',
      synopsis: 'show the output of all instances of a job',
      load: async () => (await import('./logs/job-logs.js')).jobLogs,
    },
    {
      name: 'job periodic force',
      synopsis: 'launch a periodic job now',
      load: async () => (await import('./job-periodic-force.js')).jobPeriodicForce,
    },
    {
      name: 'job plan',
      alias: 'plan',
      synopsis: 'show what registering a job would change',
      load: async () => (await import('./job-plan.js')).jobPlan,
    },
    {
      name: 'job promote',
      synopsis: 'promote the canaries of a job’s latest deployment',
      load: async () => (await import('./job-promote.js')).jobPromote,
    },
    {
      name: 'job restart',
      synopsis: 'restart the allocations of a job',
      load: async () => (await import('./job-restart.js')).jobRestart,
    },
    {
      name: 'job revert',
      synopsis: 'revert a job to an earlier version',
      load: async () => (await import('./job-revert.js')).jobRevert,
    },
    {
      name: 'job run',
      alias: 'run',
      synopsis: 'register or update a job',
      load: async () => (await import('./job-run.js')).jobRun,
    },
    {
      name: 'job scale',
      synopsis: 'change the count of a group',
      load: async () => (await import('./job-scale.js')).jobScale,
    },
    {
      name: 'job scaling-events',
      synopsis: 'list scaling events of a job',
      load: async () => (await import('./job-scaling-events.js')).jobScalingEvents,
    },
    {
      name: 'job start',
      synopsis: 'start a stopped job',
      load: async () => (await import('./job-start.js')).jobStart,
    },
    {
      name: 'job status',
      synopsis: 'list jobs, or show one',
      load: async () => (await import('./job-status.js')).jobStatus,
    },
    {
      name: 'job stop',
      alias: 'stop',
      synopsis: 'stop jobs',
      load: async () => (await import('./job-stop.js')).jobStop,
    },
    {
      name: 'job tag apply',
      synopsis: 'tag a version of a job',
      load: async () => (await import('./job-tag.js')).jobTagApply,
    },
    {
      name: 'job tag unset',
      synopsis: 'remove a version tag from a job',
      load: async () => (await import('./job-tag.js')).jobTagUnset,
    },
    {
      name: 'job validate',
      alias: 'validate',
      synopsis: 'check a job file',
      load: async () => (await import('./job-validate.js')).jobValidate,
    },
  ],
  kinds: [
    objectKind({
      name: 'job',
      isUuid: false,
      list: (client, query, options) => client.page('/v1/jobs', query, options),
      names: (jobs) => jobs.map(({ ID }) => ID),
      loadStatus: async () => (await import('./job-status.js')).jobStatus,
    }),
  ],
};
