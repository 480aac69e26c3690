import { afterEach, expect, test } from '@jest/globals';
import { DEPLOYMENT_ID, deploymentOf, groupStateOf } from '../testing/deployment-shapes.js';
import { evalOf, jobOf, jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const Causes = [{ Kind: 'driver', Message: 'Driver "dokcer"\nis not available', Nodes: 1 }];
const FailedTGAllocs = { app: { NodesEvaluated: 1, ConstraintFiltered: { 'missing drivers': 1 }, Causes } };
const LINES =
  '  * Constraint "missing drivers": 1 nodes excluded by filter\n  Cause: Driver "dokcer"\\nis not available\n';

let agent: ScriptedAgent | undefined;
afterEach(() => agent?.stop());

async function output(command: string, argument: string, script: Script): Promise<string> {
  agent = await startScriptedAgent(script);
  return (await agent.run(command, [argument])).out;
}

test('job status shows the health of a system job, and why no node runs it', async () => {
  const out = await output('job status', 'web', {
    'GET /v1/jobs': [jobStubOf('web')],
    'GET /v1/job/web': jobOf('web', { Type: 'system' }),
    'GET /v1/job/web/health': { Status: 'blocked', Reason: 'No driver' },
    'GET /v1/job/web/summary': { Summary: {} },
    'GET /v1/job/web/allocations': [],
    'GET /v1/job/web/deployment': null,
    'GET /v1/job/web/evaluations': [{ ...evalOf(), Status: 'complete', FailedTGAllocs }],
  });
  expect(out).toMatch(/^Health += blocked: No driver$/m);
  expect(out).toContain(LINES);
});

test.each([
  ['running', 'blocked'],
  ['failed', 'complete'],
] as const)('deployment status shows what a %s deployment could not place', async (Status, ofEvaluation) => {
  const deployment = deploymentOf({ Status, TaskGroups: { app: groupStateOf({ PlacedAllocs: 0, HealthyAllocs: 0 }) } });
  const out = await output('deployment status', DEPLOYMENT_ID, {
    'GET /v1/deployments': [deployment],
    [`GET /v1/deployment/${DEPLOYMENT_ID}`]: deployment,
    'GET /v1/job/web/evaluations': [{ ...evalOf(), Status: ofEvaluation, DeploymentID: DEPLOYMENT_ID, FailedTGAllocs }],
  });
  expect(out).toContain(LINES);
});
