import { expect, test } from '@jest/globals';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { ShutdownDrain, type ShutdownDrainOptions } from './shutdown-drain.js';

const OPTIONS = { deadlineMs: 60_000, force: false, ignoreSystemJobs: true, maxKillTimeoutMs: 30_000 };

interface Setup {
  /** The status of the drain that a server reports; throws if the server fails. */
  readonly answer: (server: string, elapsedMs: number) => string;
  readonly options?: Partial<ShutdownDrainOptions>;
}

async function shutDown({ answer, options }: Setup) {
  const clock = new SimClock(0);
  const logger = new RecordingLogger();
  const requests: unknown[] = [];
  const call = async (server: string, _: unknown, request: unknown): Promise<never> => {
    requests.push(request);
    return { status: answer(server, clock.now()) } as never;
  };
  const client = {
    nodeId: 'n1',
    nodeSecret: new Secret('secret'),
    servers: () => ['s1', 's2'],
    heldBack: () => undefined,
  };
  const drain = new ShutdownDrain({ ...OPTIONS, ...options }, { client, rpc: { call }, clock, logger });
  const ended = drain.run(new AbortController()).then((isDrained) => ({ isDrained, elapsedMs: clock.now() }));
  await clock.advance(200_000);
  return { ...(await ended), requests, log: JSON.stringify(logger.lines) };
}

const fail = (code: string): never => {
  throw new SteppeError({ code }, code);
};

test('waits for the end of the drain, across a failed server and an election', async () => {
  const answer = (server: string, elapsedMs: number): string => {
    if (server === 's1' || (elapsedMs > 10_000 && elapsedMs < 20_000)) return fail('RPC_UNREACHABLE');
    return elapsedMs < 30_000 ? 'draining' : 'complete';
  };
  const { requests, ...result } = await shutDown({ answer });
  expect(result).toMatchObject({ isDrained: true, elapsedMs: 30_000 });
  expect(requests[0]).toEqual({ nodeId: 'n1', secretId: 'secret', deadlineMs: 60_000, ignoreSystemJobs: true });
});

test('asks for a forced drain', async () => {
  const { requests } = await shutDown({ answer: () => 'complete', options: { force: true } });
  expect(requests[0]).toMatchObject({ deadlineMs: -1 });
});

test.each([
  ['no server has responded for 15s: RPC_UNREACHABLE', () => fail('RPC_UNREACHABLE'), 15_000],
  ['NODE_NOT_FOUND', () => fail('NODE_NOT_FOUND'), 0],
  ['the drain was canceled', () => 'canceled', 500],
  ['not finished within 1m35s', () => 'draining', 95_000],
])('gives up with "%s"', async (reason, answer, elapsedMs) => {
  expect(await shutDown({ answer })).toMatchObject({
    isDrained: false,
    elapsedMs,
    log: expect.stringContaining(reason),
  });
});
