import { expect, test } from '@jest/globals';
import { awaitAllocation, hasEnded } from '@steppe/apps/internal';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient } from '../shared/command.js';
import { startScriptedAgent, type Script } from '../testing/scripted-agent.js';

/** Answers each blocking query with the next value, and the one after the last never. */
function versions(...bodies: readonly unknown[]): Script[string] {
  return ({ query }: { query: Record<string, string> }) => {
    const index = Number(query['index'] ?? 0);
    return index < bodies.length ? { index: index + 1, body: bodies[index] } : new Promise<never>(() => undefined);
  };
}

async function wait(script: Script) {
  const agent = await startScriptedAgent(script);
  let error = '';
  const io = { environment: {}, writeError: (text: string) => void (error += text) } as CliIo;
  const client = createCommandClient({ flags: { address: agent.address }, io });
  const result = await awaitAllocation({ client, report: eventPrinter(io) }, 'a', (all) => all.find(hasEnded)).then(
    ({ ID }) => ID,
    String,
  );
  await agent.stop();
  return { result, error };
}

test.each([
  ['stopped', { Stop: true }],
  ['purged', () => ({ status: 404, body: 'job not found' })],
])('the wait ends when a job without an allocation is %s', async (_name, job) => {
  const script = { 'GET /v1/job/a/allocations': versions([]), 'GET /v1/job/a/evaluations': versions([]) };
  const { result } = await wait({ ...script, 'GET /v1/job/a': job });
  expect(result).toBe('SteppeError: The job "a" was stopped before it had run.');
});

test('a blocked job is reported once', async () => {
  const blocked = [{ Status: 'blocked' }];
  let reads = 0;
  const { error } = await wait({
    'GET /v1/job/a/allocations': versions([]),
    'GET /v1/job/a/evaluations': versions(blocked, blocked, []),
    'GET /v1/job/a': () => ({ body: { Stop: (reads += 1) > 2 } }),
  });
  expect(error).toBe('Waiting for room. `steppe job status a` shows the cause.\n');
});

test('the allocation of a stopped job is awaited until it has ended', async () => {
  const [running, complete] = ['running', 'complete'].map((ClientStatus) => [{ ID: 'one', ClientStatus }]);
  const { result } = await wait({
    'GET /v1/job/a/allocations': versions(running, running, running, complete),
    'GET /v1/job/a/evaluations': versions([]),
    'GET /v1/job/a': { Stop: true },
  });
  expect(result).toBe('one');
});
