import { apiError, defineContract, inNamespace } from '@steppe/http';
import { inRequestedNamespace, withFilters } from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, NAMESPACE, objectOf, oneOf, TEXT, TIME } from '@steppe/http/schema';
import { goQuote } from '@steppe/values';
import { LIST_JOBS, READ_JOBS, VOLUME_NODES } from '../shared/permissions.js';
import { COMMON } from './common-contract.js';

const STATUSES: readonly string[] = ['healthy', 'deploying', 'degraded', 'failing', 'blocked', 'complete', 'stopped'];

const CRASH = named(
  'Crash',
  objectOf({
    AllocID: TEXT,
    Group: TEXT,
    Kind: { ...TEXT, description: '`exit`, `oom`, or `check` for a restart after a failed health check.' },
    Reason: { ...TEXT, description: 'One line. It may quote output, and so contain secrets.' },
    Summary: { ...TEXT, description: '`Reason` without quoted output.' },
    Task: TEXT,
    Time: TIME,
  }),
);

const JOB_HEALTH = named(
  'JobHealth',
  objectOf(
    {
      ID: TEXT,
      Namespace: TEXT,
      ParentID: TEXT,
      Reason: { ...TEXT, description: 'One line. Without read-job it is empty, and its details are absent.' },
      Status: oneOf(...STATUSES),
      Type: TEXT,
    },
    {
      AllocID: TEXT,
      Cause: objectOf({
        Kind: { ...TEXT, description: 'The kind of the problem, such as `exit`, `oom`, `check` or `placement`.' },
        Output: { ...TEXT, description: 'The message that `Reason` quotes, if any. It may contain secrets.' },
        Summary: { ...TEXT, description: '`Reason` without quoted output.' },
      }),
      ChildID: TEXT,
      Crashes: objectOf({
        Count: { ...INTEGER, description: 'The crashes of a service or system job since `Since`.' },
        Recent: { ...listOf(CRASH), description: 'The last ten, the newest first. Lists have only the newest.' },
        Since: { ...TIME, description: 'The last crash that has followed two days without one.' },
      }),
      DeploymentID: TEXT,
      Desired: INTEGER,
      EvalID: TEXT,
      Group: TEXT,
      NextLaunch: { ...TIME, description: 'Of a periodic job, in its time zone. Not in lists.' },
      JobStatus: { ...oneOf('pending', 'running', 'dead'), description: 'The `Status` of the job itself.' },
      Name: TEXT,
      ParameterizedJob: FLAG,
      Periodic: FLAG,
      Priority: INTEGER,
      Running: INTEGER,
      Since: TIME,
      SubmitTime: { ...INTEGER, description: 'Unix time in nanoseconds.' },
      Task: TEXT,
      Volume: objectOf({
        ID: { ...TEXT, description: 'Of the host volume that the job waits for. Empty unless it is dynamic.' },
        Name: TEXT,
        NodeID: { ...TEXT, description: 'Empty without node:read.' },
        NodeStatus: { ...TEXT, description: 'Why the job cannot use that node.' },
      }),
    },
  ),
);

/** `/v1/jobs/health` and `/v1/job/:id/health`. */
export const HEALTH_ROUTES = {
  listHealth: defineContract({
    ...COMMON,
    path: '/v1/jobs/health',
    methods: ['GET'],
    summary: 'List jobs with their health.',
    describes: {
      query: {
        ...NAMESPACE,
        status: { ...TEXT, description: 'Only jobs with one of these statuses, separated by commas.' },
      },
      blocks: true,
      isPaged: true,
      reply: listOf(JOB_HEALTH),
    },
    acl: withFilters(
      inRequestedNamespace(LIST_JOBS),
      READ_JOBS.labeled((check) => `${check} for reasons and details`),
      VOLUME_NODES,
    ),
    parameters: (query) => ({ statuses: statusesIn(query.get('status')) }),
  }),
  health: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/health',
    methods: ['GET'],
    summary: 'Read whether a job needs attention, and why.',
    describes: { query: NAMESPACE, blocks: true, reply: JOB_HEALTH },
    acl: withFilters(inNamespace('read-job'), VOLUME_NODES),
  }),
};

/** @throws JOB_REQUEST_INVALID */
function statusesIn(text: string): readonly string[] {
  const statuses = text === '' ? [] : text.split(',').map((status) => status.trim());
  const unknown = statuses.find((status) => !STATUSES.includes(status));
  if (unknown === undefined) return statuses;
  throw apiError('JOB_REQUEST_INVALID', `unknown status ${goQuote(unknown.slice(0, 64))}: use ${STATUSES.join(', ')}`);
}
