import { afterEach, describe, expect, test } from '@jest/globals';
import { NODE_POOL_WIRE, type NodeRegistration } from '@steppe/domain';
import type { NodeIntroduction } from '@steppe/domain/internal';
import { noMetrics } from '@steppe/runtime';
import { FORMER_NODES, imageOf, imagePieces, NODE_POOLS, NODES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { decodeJwt, decodeProtectedHeader } from 'jose';
import { JoinTokens } from '../../join/join-tokens.js';
import { NodeOperations } from '../../jobs/node-operations.js';
import { NODE_SECRET, RegionFixture } from '../../testing/region-fixture.js';
import { NodeEvictions } from '../eviction/node-evictions.js';
import { IntroductionTokens } from './introduction-tokens.js';
import { NodeAdmission, type NodeAdmissionOptions } from './node-admission.js';
import { NodeIdentities } from './node-identities.js';
import { NodeJwts } from './node-jwts.js';

const MINUTE = 60_000;
const DAY = 86_400_000;
const NO_IDENTITY = { keyId: '', issuedAtMs: 0, expiresAtMs: 0 };

let fixture: RegionFixture;
afterEach(() => fixture.stop());

async function startRegion(enforcement: NodeAdmissionOptions['enforcement']) {
  fixture = new RegionFixture({ isScheduling: false });
  await fixture.start();
  await fixture.keys.rotate();
  await fixture.register('model');
  const { state, leadership, nodes, random, logger } = fixture;
  // Only the date jumps, which spares the timers of the region weeks of work.
  let skippedMs = 0;
  const now = fixture.clock.now.bind(fixture.clock);
  const clock = Object.assign(fixture.clock, { now: () => now() + skippedMs });
  const deps = { state, leadership, nodes, clock, random, logger, metrics: noMetrics };
  const jwts = new NodeJwts({ region: 'global' }, deps);
  const identities = new NodeIdentities({ ...deps, jwts });
  const admission = new NodeAdmission({ enforcement }, { ...deps, jwts, identities });
  const tokens = new IntroductionTokens({ defaultTtlMs: 5 * MINUTE, maxTtlMs: 30 * MINUTE }, { jwts });
  const model = fixture.node('model') as NodeRegistration;
  return {
    identities,
    tokens,
    joinTokens: new JoinTokens(deps),
    skip: (ms: number) => void (skippedMs += ms),
    mint: async (nodeName = '', nodePool = '') => (await tokens.mint({ nodeName, nodePool, ttlMs: DAY })).reveal(),
    /** Creates a join token. @returns a function that enrolls a name with it */
    createJoinToken: async (id: string, fixed: { nodePool?: string; nodeClass?: string; datacenter?: string } = {}) => {
      const token = { id, role: 'client', nodePool: 'default', description: '', ...fixed } as const;
      await new JoinTokens(deps).create({ ...token, secret: new Secret('secret'), ttlMs: DAY });
      return async (nodeName = 'birch') => ({
        token: (await tokens.mint({ nodeName, ttlMs: DAY, joinTokenId: id })).reveal(),
      });
    },
    evict: async (id: string) => (await new NodeEvictions(deps).evict(id)).value,
    purge: (id: string) => new NodeOperations(deps).purge(id),
    register: async (introduction: NodeIntroduction, changes: Partial<NodeRegistration> = {}, secret = NODE_SECRET) => {
      const node = { ...model, id: 'n1', name: 'birch', ...changes };
      return (await admission.register(node, secret, { introduction, heldIdentity: NO_IDENTITY })).identity ?? '';
    },
  };
}

async function collect(id: string): Promise<void> {
  await fixture.nodes.updateStatus(id, NODE_SECRET, 'down');
  await fixture.store.deleteNodes([id]);
  expect(fixture.node(id)).toBeUndefined();
}

test.each(['strict', 'warn'] as const)('under %s, a revoked join token admits no more nodes', async (enforcement) => {
  const { tokens, joinTokens, register } = await startRegion(enforcement);
  const joinToken = { id: 'j1', role: 'client', nodePool: 'default', description: '' } as const;
  await joinTokens.create({ ...joinToken, secret: new Secret('secret'), ttlMs: DAY });
  const token = (await tokens.mint({ nodeName: 'birch', ttlMs: DAY, joinTokenId: 'j1' })).reveal();
  await register({ token });
  await joinTokens.revoke('j1', ['client']);
  await expect(register({ token }, { id: 'n2' })).rejects.toThrow('its join token j1 was revoked');
  await register({ token });
  await collect('n1');
  await register({ token });
});

describe.each(['strict', 'warn', 'none'] as const)('under %s, the ID', (enforcement) => {
  test.each(['collected', 'purged'])(
    "of a %s node needs its secret, or an operator's token for its name",
    async (was) => {
      const { createJoinToken, mint, purge, register, skip } = await startRegion(enforcement);
      const older = await mint('birch');
      await register({ token: older });
      await (was === 'collected' ? collect('n1') : purge('n1'));
      skip(1);
      const enroll = await createJoinToken('j1');
      for (const introduction of [{}, { token: older }, { token: await mint() }, await enroll()]) {
        await expect(register(introduction, {}, new Secret('other'))).rejects.toThrow('belongs to a former node');
      }
      await register({ token: await mint('birch') }, {}, new Secret('other'));
    },
  );

  test('of an evicted node never returns', async () => {
    const { evict, mint, register, skip } = await startRegion(enforcement);
    await register({ token: await mint() });
    await evict('n1');
    skip(100 * DAY);
    await expect(register({ token: await mint('birch') })).rejects.toThrow('the node was evicted');
  });
});

test('without a record of its token, an eviction revokes the older join tokens of the pool', async () => {
  const { createJoinToken, evict, register, skip } = await startRegion('warn');
  await createJoinToken('older');
  await createJoinToken('elsewhere', { nodePool: 'gpu' });
  await register({});
  skip(MINUTE);
  await createJoinToken('newer');
  expect(await evict('n1')).toMatchObject({ revokedJoinTokenIds: ['older'], isAdmissionKnown: false });
});

describe('under strict', () => {
  test('an eviction by a clock that was ahead ends only the tokens from before it', async () => {
    const { createJoinToken, evict, mint, register, skip } = await startRegion('strict');
    const older = await mint();
    await register({ token: older });
    skip(DAY);
    await evict('n1');
    skip(-DAY);
    await expect(register({ token: older }, { id: 'n2' })).rejects.toThrow('older than an eviction');
    await register({ token: await mint() }, { id: 'n2' });
    await register(await (await createJoinToken('j1'))(), { id: 'n3' });
  });

  test.each(['registered', 'collected', 'purged'])(
    'the eviction of a %s node ends all tokens that it has used',
    async (was) => {
      const { createJoinToken, evict, mint, purge, register } = await startRegion('strict');
      const [first, second, unused] = [
        await createJoinToken('j1'),
        await createJoinToken('j2'),
        await createJoinToken('j3'),
      ];
      const unnamed = { token: await mint() };
      await register(await first());
      await register(await second());
      if (was !== 'registered') await (was === 'collected' ? collect('n1') : purge('n1'));
      expect((await evict('birch')).revokedJoinTokenIds).toEqual(['j1', 'j2']);
      const oak = { id: 'n2', name: 'oak' };
      await expect(register(await second('oak'), oak)).rejects.toThrow('was revoked');
      await expect(register(unnamed, oak)).rejects.toThrow('older than an eviction');
      await register(await unused('oak'), oak);
    },
  );

  test('a purged node needs a join token from after the purge', async () => {
    const { createJoinToken, purge, register, skip } = await startRegion('strict');
    const older = await createJoinToken('j1');
    await register(await older());
    await purge('n1');
    skip(1);
    await expect(register(await older())).rejects.toThrow('j1 is older than the purge');
    await register(await (await createJoinToken('j2'))());
    expect(fixture.node('n1')?.admission?.joinTokenId).toBe('j2');
  });

  test('a node keeps the class and datacenter of its join token, until another token admits it', async () => {
    const { createJoinToken, identities, mint, register, skip } = await startRegion('strict');
    const fixed = { nodeClass: 'edge', datacenter: 'west' };
    const enroll = await createJoinToken('j1', fixed);
    await expect(register(await enroll(), { ...fixed, datacenter: 'east' })).rejects.toThrow('datacenter "west"');
    await register(await enroll(), fixed);
    skip(20 * DAY);
    const identity = (await identities.renew('n1', undefined)) ?? '';
    const moved = { ...fixed, nodeClass: 'core' };
    await expect(register({ identity }, moved)).rejects.toThrow('class "edge"');
    await collect('n1');
    await register({}, fixed);
    await expect(register({}, moved)).rejects.toThrow('class "edge"');
    await register({ token: await mint() }, moved);
    await register({}, moved);
  });

  test('a join token that the state lacks admits no node', async () => {
    const { tokens, register } = await startRegion('strict');
    const token = (await tokens.mint({ nodeName: 'birch', ttlMs: DAY, joinTokenId: 'j1' })).reveal();
    await expect(register({ token })).rejects.toThrow('its join token j1 is unknown');
  });

  test('a new node needs an unexpired token for its name and pool, and a known one needs none', async () => {
    const { mint, register, skip } = await startRegion('strict');
    await expect(register({})).rejects.toThrow('Permission denied: the node is new to the region, and it has no');
    await expect(register({ token: 'text' })).rejects.toThrow('is not a JWT');
    await expect(register({ token: await mint('oak') })).rejects.toThrow('for the name "oak", not "birch"');
    await expect(register({ token: await mint('', 'gpu') })).rejects.toThrow('for the pool "gpu", not "default"');
    const token = await mint();
    await expect(register({ token: `${token.slice(0, -8)}AAAAAAAA` })).rejects.toThrow('not a valid introduction');
    await register({ token });
    await register({ token }, { id: 'n2' });
    skip(DAY + 2 * MINUTE);
    await expect(register({ token }, { id: 'n3' })).rejects.toThrow('has expired');
    await register({ token: 'text' });
  });

  test('tokens and identities cannot stand in for each other, for another node or for a workload', async () => {
    const { mint, register } = await startRegion('strict');
    const token = await mint('n2');
    const identity = await register({ token: await mint() });
    await expect(register({ token: identity }, { id: 'n2', name: 'n1' })).rejects.toThrow('not a valid introduction');
    await expect(register({ identity: token }, { id: 'n2' })).rejects.toThrow('no introduction token');
    await expect(register({ identity }, { id: 'n2' })).rejects.toThrow('no introduction token');
    for (const jwt of [token, identity]) {
      await expect(fixture.tokens.verify(new Secret(jwt))).rejects.toThrow('not a workload identity');
    }
  });

  test('a collected node returns with its secret for 90 days, and is then forgotten', async () => {
    const { mint, register, skip } = await startRegion('strict');
    await register({ token: await mint() });
    await collect('n1');
    skip(89 * DAY);
    await expect(register({}, {}, new Secret('other'))).rejects.toThrow('Permission denied');
    await expect(register({}, { nodePool: 'gpu' })).rejects.toThrow('admitted to the pool "default"');
    await register({});
    await collect('n1');
    skip(91 * DAY);
    await expect(register({})).rejects.toThrow('Permission denied');
    await collect('model');
    expect(fixture.state.snapshot().get(FORMER_NODES, 'n1')).toBeUndefined();
  });

  test.each(['registered', 'collected'])('a purge of a %s node voids what it has, even under a new ID', async (was) => {
    const { mint, purge, register, skip } = await startRegion('strict');
    const [token, unnamed] = [await mint('birch'), await mint()];
    await register({ token });
    const identity = await register({}, { name: 'renamed' });
    if (was === 'collected') await collect('n1');
    await purge('n1');
    skip(1);
    await expect(register({ identity })).rejects.toThrow('the node was purged');
    await expect(register({ token })).rejects.toThrow('older than the purge');
    await expect(register({ token }, { id: 'n2' })).rejects.toThrow('older than the purge');
    await expect(register({ token: unnamed }, { name: 'oak' })).rejects.toThrow('older than the purge');
    await register({ token: unnamed }, { id: 'n3', name: 'oak' });
    await register({ token: await mint('birch') });
  });

  test('a node changes its pool only with a token for the new one', async () => {
    const { mint, register, skip } = await startRegion('strict');
    const token = await mint();
    const identity = await register({ token });
    await expect(register({ token, identity }, { nodePool: 'gpu' })).rejects.toThrow('admitted to the pool "default"');
    skip(MINUTE);
    await register({ token: await mint('', 'gpu') }, { nodePool: 'gpu' });
    await expect(register({ identity })).rejects.toThrow('admitted to the pool "gpu"');
  });

  test('an identity admits a node that a restored snapshot lacks, until it expires', async () => {
    const { mint, register, skip } = await startRegion('strict');
    const image = imageOf(fixture.state.index, imagePieces(fixture.state.snapshot()));
    const identity = await register({ token: await mint() });
    await fixture.state.replace(image);
    await expect(register({})).rejects.toThrow('Permission denied');
    await register({ identity });
    await fixture.state.replace(image);
    skip(DAY + 2 * MINUTE);
    await expect(register({ identity })).rejects.toThrow('Permission denied');
  });
});

test('warn refuses only wrong tokens, and logs no error for a missing or outdated one', async () => {
  const { mint, purge, register } = await startRegion('warn');
  const token = await mint();
  await register({});
  await register({}, { nodePool: 'gpu' });
  await purge('n1');
  await register({ token });
  expect([fixture.logger.messages('warn'), fixture.logger.messages('error')]).toEqual([
    ['node registration without introduction token', 'node registration with outdated introduction token'],
    [],
  ]);
  await expect(register({ token: 'text' }, { id: 'n2' })).rejects.toThrow('Permission denied');
  await expect(register({ token: await mint('oak') }, { id: 'n2' })).rejects.toThrow('Permission denied');
});

test('none ignores tokens', async () => {
  const { register } = await startRegion('none');
  await register({ token: 'text' });
  expect(fixture.logger.messages('warn')).toEqual([]);
});

test('an identity is renewed after two thirds of the lifetime of its pool, without a write', async () => {
  const { identities, register, skip } = await startRegion('none');
  const pool = { ...NODE_POOL_WIRE.empty, name: 'gpu', nodeIdentityTtlMs: MINUTE };
  await fixture.state.transact((tx) => tx.put(NODE_POOLS, pool));
  const identity = await register({}, { nodePool: 'gpu' });
  const [{ iat = 0, exp = 0 }, { kid = '' }] = [decodeJwt(identity), decodeProtectedHeader(identity)];
  expect([exp - iat, fixture.node('n1')?.identitySigningKeyId]).toEqual([60, kid]);
  const { value: key } = await fixture.keys.rotate();
  const { index } = fixture.state;
  const held = { keyId: kid, issuedAtMs: iat * 1_000, expiresAtMs: exp * 1_000 };
  skip(39_000);
  expect(await identities.renew('n1', held)).toBeUndefined();
  skip(1_000);
  expect(await identities.renew('n1', held)).toBeDefined();
  const shown = fixture.state
    .snapshot()
    .rows(NODES)
    .map((node) => identities.withCurrentKey(node).identitySigningKeyId);
  expect([fixture.state.index, shown]).toEqual([index, [undefined, key.id]]);
});

test('a burst of nodes gets a bounded number of identities in each second', async () => {
  const { identities } = await startRegion('none');
  const burst = await Promise.all(Array.from({ length: 250 }, () => identities.renew('model', NO_IDENTITY)));
  expect(burst.filter((identity) => identity !== undefined)).toHaveLength(200);
  await fixture.settle();
  expect(await identities.renew('model', NO_IDENTITY)).toBeDefined();
});

test('a refused node cannot flood the log', async () => {
  const { register } = await startRegion('strict');
  for (let i = 0; i < 150; i += 1) await expect(register({})).rejects.toThrow('Permission denied');
  expect(fixture.logger.messages('error')).toHaveLength(100);
});
