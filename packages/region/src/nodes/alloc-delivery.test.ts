import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { Secret } from '@steppe/values';
import { RegionFixture } from '../testing/region-fixture.js';

const NODE = { id: 'n1', secret: new Secret('node-secret') };
const { signal } = new AbortController();
const QUERY = { minIndex: 1, maxWaitMs: 0, withChanged: true, signal };
const task = (Name: string, more: object = {}) => ({
  Name,
  Driver: 'raw_exec',
  Resources: { CPU: 10, MemoryMB: 16 },
  ...more,
});

let region: RegionFixture;

beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  const attributes = { 'kernel.name': 'linux', 'nomad.version': '2.0.6', 'plugins.secrets.nomad.version': '1' };
  await region.addNode(NODE.id, { attributes });
});
afterEach(() => region.stop());

async function run(id: string, ...tasks: object[]) {
  await region.run({ ID: id }, { Tasks: tasks });
  await region.settle();
}

describe('a poll', () => {
  test('includes the allocations that are newer than its index', async () => {
    await region.keys.rotate();
    await run('old', task('main'));
    const { index } = await region.assigned.poll(NODE, QUERY);
    await run('new', task('main'));
    const { allocs, changed } = await region.assigned.poll(NODE, { ...QUERY, minIndex: index });
    expect(Object.keys(allocs)).toHaveLength(2);
    expect(changed).toMatchObject([{ job: { id: 'new' }, identities: [{ task: 'main' }] }]);
  });

  test.each([{ withChanged: false }, { minIndex: 0 }])('includes none with %j', async (query) => {
    await region.keys.rotate();
    await run('web', task('main'));
    expect(await region.assigned.poll(NODE, { ...QUERY, ...query })).not.toHaveProperty('changed');
  });

  test('only lists the allocations of a large job', async () => {
    await region.keys.rotate();
    await run('web', task('main', { Env: { LARGE: 'x'.repeat(600_000) } }));
    const { allocs, changed } = await region.assigned.poll(NODE, QUERY);
    expect([Object.keys(allocs).length, changed]).toEqual([1, undefined]);
  });

  test('still lists allocations whose tokens cannot be signed', async () => {
    await run('web', task('main'));
    const { allocs, changed } = await region.assigned.poll(NODE, QUERY);
    expect([Object.keys(allocs).length, changed]).toEqual([1, undefined]);
  });
});

test('a node can do without the tokens that a job has no use for', async () => {
  await region.keys.rotate();
  await run(
    'web',
    task('plain'),
    task('env', { Identity: { Env: true } }),
    task('file', { Identities: [{ Name: 'other', Audience: ['a'], File: true }] }),
    task('template', { Templates: [{ EmbeddedTmpl: 'a', DestPath: 'local/a' }] }),
    task('secret', { Secrets: [{ Name: 's', Provider: 'nomad', Path: 'a' }] }),
  );
  const signedFor = async (options: object) => {
    const query = { ids: region.allocations().map(({ id }) => id), minIndex: 0, signal, ...options };
    const [assigned] = await region.assigned.allocations(NODE, query);
    return [...new Set(assigned?.identities.map((each) => each.task))];
  };
  expect(await signedFor({ onlyDeclaredTokens: true })).toEqual(['env', 'file', 'template', 'secret']);
  expect(await signedFor({})).toEqual(['plain', 'env', 'file', 'template', 'secret']);
});
