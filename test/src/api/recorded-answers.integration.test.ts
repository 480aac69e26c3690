import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { readTimeline, type RecordedStep } from '../timelines/recorded-timeline.js';
import { startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

/** Steppe has always taken the job from the path alone. */
const namesNoJob = ({ request, body = {} }: RecordedStep): boolean =>
  request.endsWith('/revert') && body['JobID'] === undefined;

const steps = readTimeline('http-answers').steps.filter((step) => !namesNoJob(step));
const ID = uuidOf(1);
const UNKNOWN = uuidOf(77);

/** Answers of Steppe that differ from the recorded ones by more than the status of an error. */
const OTHER_ANSWERS: Readonly<Record<string, string>> = {
  'GET /v1/deployment/short': 'deployment not found',
  'PUT /v1/deployment/promote/d1 none': 'deployment has no task group "none"',
  'PUT /v1/job/unknown/revert': 'job not found',
};

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent();
});
afterAll(() => agent.stop());

const withIds = (text: string): string =>
  text
    .replaceAll(/\bd1\b/g, ID)
    .replaceAll('<uuid>', UNKNOWN)
    .replaceAll('<first four digits>', ID.slice(0, 4));

/** What a recorded reply says about every reply: indexes, times and ids of evaluations differ. */
const pattern = (reply: unknown): unknown =>
  JSON.parse(withIds(JSON.stringify(reply)), (_, value: unknown) => {
    if (value === 'index') return expect.any(Number);
    if (value === '<time>') return expect.anything();
    return typeof value === 'string' && /^e\d+$/.test(value) ? expect.stringMatching(/^[0-9a-f-]{36}$/) : value;
  });

/** Writes the deployment that a scheduler made in the recording, with an allocation of each group. */
async function deploy(recorded: unknown): Promise<void> {
  const job = await agent.get<{ readonly CreateIndex: number }>('/v1/job/http-answers');
  const wire = JSON.parse(withIds(JSON.stringify(recorded)), (key, value: unknown) => {
    if (value === '<time>') return key === 'RequireProgressBy' ? '2030-01-01T00:00:00Z' : 1_700_000_000_000_000_000;
    return value === 'index' ? job.CreateIndex : value;
  }) as unknown;
  await agent.state.transact((tx) => tx.put(DEPLOYMENTS, DEPLOYMENT_WIRE.decode(wire, 'Deployment')));
  for (const [n, taskGroup] of ['other', 'web'].entries()) {
    const allocation = { jobId: 'http-answers', taskGroup, name: `${taskGroup}[0]`, deploymentId: ID };
    await agent.placeAllocation({ ...allocation, id: uuidOf(n + 10), clientStatus: 'running' });
  }
}

test('requests about deployments and versions get the recorded answers', async () => {
  const wrong: unknown[] = [];
  for (const step of steps) {
    const { request, body, status = 200, reply } = step;
    const [, method = '', path = ''] = /^(\S+) (.*)$/.exec(request) ?? [];
    const given = body === undefined ? {} : { body: withIds(JSON.stringify(body)) };
    if (request === 'GET /v1/deployment/d1') await deploy(reply);
    const answer = await agent.request(withIds(path), { method, ...given });
    const other = OTHER_ANSWERS[[request, ...((body?.['Groups'] as readonly string[] | undefined) ?? [])].join(' ')];
    const isRefused = other !== undefined || status >= 400;
    try {
      expect([step.request, answer.status >= 400]).toEqual([request, isRefused]);
      if (isRefused) {
        // Nomad blames the server for most mistakes of the caller.
        expect(answer.status).toBeLessThan(500);
        // Go explains why a text is no number.
        expect(answer.text).toBe(other ?? withIds(reply as string).replace(/: strconv.*/, ''));
      } else expectReply(step, answer.json());
    } catch (error) {
      wrong.push({ request, body, error });
    }
  }
  expect(wrong).toEqual([]);
});

function expectReply({ request, reply }: RecordedStep, json: unknown): void {
  const [first] = Array.isArray(reply) ? (reply as readonly { readonly keys?: readonly string[] }[]) : [];
  if (first?.keys === undefined) expect({ reply: json }).toMatchObject({ reply: pattern(reply) });
  else expect([request, Object.keys((json as readonly object[])[0] ?? {})]).toEqual([request, first.keys]);
}
