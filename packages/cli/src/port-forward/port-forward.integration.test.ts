import { expect, test } from '@jest/globals';
import { allocOf, jobOf, jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent } from '../testing/scripted-agent.js';

const Networks = [{ DynamicPorts: [{ Label: 'http', Value: 0, To: 8_080 }] }];
const HEALTHY = { DeploymentStatus: { Healthy: true } };

/** An agent without the route. Its allocations are named `a0`, `a1` and so on, oldest first. */
const start = (allocs: readonly object[] = []) =>
  startScriptedAgent({
    'GET /v1/jobs': [jobStubOf('web')],
    'GET /v1/job/web': jobOf('web', {
      TaskGroups: [{ Name: 'app', Networks }, { Name: 'api', Networks }, { Name: 'cron' }],
    }),
    'GET /v1/job/web/allocations': allocs.map((changes, at) => allocOf({ ID: `a${at}`, CreateIndex: at, ...changes })),
  });

test.each([
  [[], 'This command takes an allocation, or -job with a job'],
  [['-group=app', 'a0'], '-group can only be used with -job'],
  [['-bind=laptop', 'a0'], '-bind must be an IP address, got "laptop"'],
  [['a0', '70000:http'], 'Invalid port "70000:http"'],
  [['a0', 'http:80'], 'Invalid port "http:80"'],
  [['-job=web', '81'], 'Port "81" is not declared. Declared ports: http'],
  [['-job=web', '8080'], 'Several groups declare port "8080". Choose one with -group: app, api'],
  [['-job=web', '-group=cron'], 'No ports are declared'],
  [['-job=web', '-group=app', 'TAKEN:http'], 'Error opening a local port for "http": listen EADDRINUSE'],
])('refuses %j', async (args, problem) => {
  const { run, address } = await start();
  const result = await run(
    'port-forward',
    args.map((arg) => arg.replace('TAKEN', new URL(address).port)),
  );
  expect(result).toEqual({ code: 1, out: '', error: expect.stringContaining(problem) });
});

test.each([
  ['a canary', { DeploymentStatus: { Healthy: true, Canary: true } }],
  ['one that is not healthy yet', {}],
  ['one that is stopping', { ...HEALTHY, DesiredStatus: 'stop' }],
])('prefers a healthy allocation to %s, and says if its node cannot forward ports', async (_, newer) => {
  const { run, requests } = await start([HEALTHY, newer]);
  const { error } = await run('port-forward', ['-job=web', '-group=app', ':8080']);
  expect(error).toContain('does not support port forwarding');
  expect(requests.map(({ path }) => path)).toContain('/v1/client/allocation/a0/port/http');
});
