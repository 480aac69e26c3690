import type { CommandEntry } from '../dispatch/command-entry.js';

/** Commands for jobs and what comes from them. */
export const JOBS_COMMANDS: readonly CommandEntry[] = [
  {
    name: 'alloc checks',
    synopsis: 'show the health checks of an allocation',
    load: async () => (await import('../alloc/alloc-checks.js')).allocChecks,
  },
  {
    name: 'alloc exec',
    synopsis: 'run a command beside a task',
    load: async () => (await import('../alloc/alloc-exec.js')).allocExec,
  },
  {
    name: 'alloc fs',
    synopsis: 'show files of an allocation',
    load: async () => (await import('../alloc/alloc-fs.js')).allocFs,
  },
  {
    name: 'alloc logs',
    synopsis: 'show the output of a task',
    load: async () => (await import('../alloc/alloc-logs.js')).allocLogs,
  },
  {
    name: 'alloc restart',
    synopsis: 'restart tasks of an allocation',
    load: async () => (await import('../alloc/alloc-tasks.js')).allocRestart,
  },
  {
    name: 'alloc signal',
    synopsis: 'send a signal to tasks of an allocation',
    load: async () => (await import('../alloc/alloc-tasks.js')).allocSignal,
  },
  {
    name: 'alloc status',
    synopsis: 'show an allocation',
    load: async () => (await import('../alloc/alloc-status.js')).allocStatus,
  },
  {
    name: 'alloc stop',
    synopsis: 'stop an allocation',
    load: async () => (await import('../alloc/alloc-stop.js')).allocStop,
  },
  {
    name: 'deployment list',
    synopsis: 'list deployments',
    load: async () => (await import('../deployment/deployment-list.js')).deploymentList,
  },
  {
    name: 'deployment status',
    synopsis: 'list deployments, or show one',
    load: async () => (await import('../deployment/deployment-status.js')).deploymentStatus,
  },
  ...(
    [
      ['fail', 'mark a deployment as failed', 'deploymentFail'],
      ['pause', 'pause a deployment', 'deploymentPause'],
      ['promote', 'promote the canaries of a deployment', 'deploymentPromote'],
      ['resume', 'resume a paused deployment', 'deploymentResume'],
      ['unblock', 'let a deployment go on that waits for other regions', 'deploymentUnblock'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `deployment ${operation}`,
    synopsis,
    load: async () => (await import('../deployment/deployment-change.js'))[command],
  })),
  {
    name: 'eval delete',
    synopsis: 'delete evaluations that are no longer needed',
    load: async () => (await import('../eval/eval-delete.js')).evalDelete,
  },
  {
    name: 'eval list',
    synopsis: 'list evaluations',
    load: async () => (await import('../eval/eval-list.js')).evalList,
  },
  {
    name: 'eval status',
    synopsis: 'show an evaluation',
    load: async () => (await import('../eval/eval-status.js')).evalStatus,
  },
  ...(
    [
      [
        'action',
        'run an action of a job beside one of its tasks',
        async () => (await import('../job/action.js')).action,
      ],
      ['allocs', 'list the allocations of a job', async () => (await import('../job/job-allocs.js')).jobAllocs],
      [
        'deployments',
        'list the deployments of a job',
        async () => (await import('../job/job-deployments.js')).jobDeployments,
      ],
      ['dispatch', 'start a parameterized job', async () => (await import('../job/job-dispatch.js')).jobDispatch],
      ['eval', 'evaluate a job again', async () => (await import('../job/job-eval.js')).jobEval],
      ['history', 'list the versions of a job', async () => (await import('../job/job-history.js')).jobHistory],
      ['init', 'write an example job file', async () => (await import('../job/job-init.js')).jobInit],
      ['inspect', 'show a job as JSON', async () => (await import('../job/job-inspect.js')).jobInspect],
      [
        'periodic force',
        'launch a periodic job now',
        async () => (await import('../job/job-periodic-force.js')).jobPeriodicForce,
      ],
      ['plan', 'show what registering a job would change', async () => (await import('../job/job-plan.js')).jobPlan],
      [
        'promote',
        'promote the canaries of a job’s latest deployment',
        async () => (await import('../job/job-promote.js')).jobPromote,
      ],
      ['restart', 'restart the allocations of a job', async () => (await import('../job/job-restart.js')).jobRestart],
      [
        'revert',
        'register an older version of a job again',
        async () => (await import('../job/job-revert.js')).jobRevert,
      ],
      ['run', 'register or update a job', async () => (await import('../job/job-run.js')).jobRun],
      ['scale', 'change the count of a group', async () => (await import('../job/job-scale.js')).jobScale],
      [
        'scaling-events',
        'list scaling events of a job',
        async () => (await import('../job/job-scaling-events.js')).jobScalingEvents,
      ],
      ['start', 'start a stopped job again', async () => (await import('../job/job-start.js')).jobStart],
      ['status', 'list jobs, or show one', async () => (await import('../job/job-status.js')).jobStatus],
      ['stop', 'stop jobs', async () => (await import('../job/job-stop.js')).jobStop],
      ['tag apply', 'name a version of a job', async () => (await import('../job/job-tag.js')).jobTagApply],
      ['tag unset', 'remove a tag of a job', async () => (await import('../job/job-tag.js')).jobTagUnset],
      ['validate', 'check a job file', async () => (await import('../job/job-validate.js')).jobValidate],
    ] as const
  ).map(([name, synopsis, load]) => ({ name: `job ${name}`, synopsis, load })),
  {
    name: 'scaling policy info',
    synopsis: 'show a scaling policy',
    load: async () => (await import('../scaling/scaling-policy.js')).scalingPolicyInfo,
  },
  {
    name: 'scaling policy list',
    synopsis: 'list scaling policies',
    load: async () => (await import('../scaling/scaling-policy.js')).scalingPolicyList,
  },
  {
    name: 'status',
    synopsis: 'list jobs, or show the object with an ID',
    load: async () => (await import('../status/status.js')).status,
  },
  ...(
    [
      ['delete', 'delete an instance of a service', 'serviceDelete'],
      ['info', 'list the instances of a service', 'serviceInfo'],
      ['list', 'list the services of tasks', 'serviceList'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `service ${operation}`,
    synopsis,
    load: async () => (await import('../service/service.js'))[command],
  })),
];
