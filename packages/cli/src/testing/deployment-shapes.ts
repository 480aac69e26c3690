export const DEPLOYMENT_ID = 'd1a7c0de-5555-4555-8555-000000000005';

/** The time until which the next allocation has to be healthy. */
const DEADLINE = '2026-01-02T03:14:05Z';

/** The state of one group in a deployment. */
export const groupStateOf = (changes: object = {}) => ({
  AutoRevert: false,
  AutoPromote: false,
  ProgressDeadline: 600e9,
  RequireProgressBy: DEADLINE,
  Promoted: false,
  PlacedCanaries: null,
  DesiredCanaries: 0,
  DesiredTotal: 2,
  PlacedAllocs: 2,
  HealthyAllocs: 0,
  UnhealthyAllocs: 0,
  ...changes,
});

/** `GET /v1/deployment/:id`, with one group `app`. @param group - changes of the group's state */
export const deploymentOf = (changes: object = {}, group: object = {}) => ({
  ID: DEPLOYMENT_ID,
  Namespace: 'default',
  JobID: 'web',
  JobVersion: 1,
  Status: 'running',
  StatusDescription: 'Deployment is running',
  TaskGroups: { app: groupStateOf(group) },
  CreateIndex: 21,
  ...changes,
});

/** The last state of a deployment that went well. */
export const successfulDeployment = (changes: object = {}) =>
  deploymentOf(
    { Status: 'successful', StatusDescription: 'Deployment completed successfully', ...changes },
    { HealthyAllocs: 2 },
  );
