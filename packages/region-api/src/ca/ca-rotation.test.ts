import { expect, test } from '@jest/globals';
import { CaRotation, type RotatingServer } from './ca-rotation.js';
import type { CaReport, Rotation } from './server-ca.js';
import type { Stage } from './stages.js';

/** The text of a certificate stands for its pin. */
class Server implements RotatingServer {
  pin = 'old';
  stored: Rotation | undefined;
  readonly #rotation: CaRotation;

  constructor(
    readonly name: string,
    region: Server[],
  ) {
    region.push(this);
    const peers = (): Server[] => region.filter((each) => each !== this);
    this.#rotation = new CaRotation({ name, region: 'global', own: this, peers, membership: { members: () => [] } });
  }

  report = async (): Promise<CaReport> => ({
    pin: this.pin,
    ...(this.stored && { rotation: { ...this.stored, pin: this.stored.certificate } }),
  });
  apply = async (rotation: Rotation): Promise<void> => {
    this.stored = rotation.stage === 'done' ? undefined : rotation;
    if (rotation.stage !== 'trust') this.pin = rotation.certificate;
  };
  readRotation = async (): Promise<Rotation | undefined> => this.stored;
  createRotation = async (): Promise<Rotation> => ({
    stage: 'trust',
    replaces: this.pin,
    certificate: `by ${this.name}`,
    key: '',
    chain: '',
  });
  share = (): Promise<void> => this.#rotation.share();
  advance = (stage: Stage, signal?: AbortSignal): Promise<Stage> =>
    this.#rotation.advance({ stage, replaces: 'old', days: 1, force: false }, signal);
}

function setUp() {
  const region: Server[] = [];
  return { region, a: new Server('a', region), b: new Server('b', region) };
}

test('skips no stage, and a repeated request changes nothing', async () => {
  const { a, b } = setUp();
  const reached: Stage[] = [];
  for (const stage of ['done', 'trust', 'done', 'trust', 'done', 'done', 'done'] as const)
    reached.push(await a.advance(stage));
  expect(reached).toEqual(['trust', 'trust', 'issue', 'issue', 'retire', 'done', 'done']);
  expect(await b.report()).toEqual({ pin: 'by a' });
});

test('a stage is repeated for a server that has joined meanwhile, even if it leads', async () => {
  const { region, a } = setUp();
  await a.advance('trust');
  const late = new Server('late', region);
  expect([await late.advance('issue'), await late.advance('issue')]).toEqual(['trust', 'issue']);
  expect(region.map(({ pin }) => pin)).toEqual(['by a', 'by a', 'by a']);
});

test('of two rotations that different leaders have begun, one remains', async () => {
  const { region, b } = setUp();
  for (const server of region) await server.apply(await server.createRotation());
  expect(await b.advance('issue')).toBe('trust');
  expect(region.map(({ stored }) => stored?.certificate)).toEqual(['by a', 'by a']);
});

test.each<[string, Server['report']]>([
  ['server b: hand-made', async () => ({ problem: 'hand-made' })],
  ['b and a have different keys', async () => ({ pin: 'other' })],
])('does not begin: %s', async (text, report) => {
  const { a, b } = setUp();
  b.report = report;
  await expect(a.advance('trust')).rejects.toThrow(text);
  expect(a.stored).toBeUndefined();
});

test('a step that waits for its turn ends with its caller', async () => {
  const { a } = setUp();
  const caller = new AbortController();
  const steps = Promise.allSettled([a.advance('trust'), a.advance('issue', caller.signal)]);
  caller.abort();
  expect(await steps).toMatchObject([{ value: 'trust' }, { status: 'rejected' }]);
  expect(a.stored?.stage).toBe('trust');
});
