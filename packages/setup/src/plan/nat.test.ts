import { expect, test } from '@jest/globals';
import { checkNat, type NatFacts } from './nat.js';
import { DEFAULT_SETTINGS } from './settings.js';

const [INNER, OUTER] = ['10.1.0.5', '192.0.2.5'];
const settings = { ...DEFAULT_SETTINGS, address: INNER, bind: INNER };
const FLAT: NatFacts = {
  role: 'server',
  settings,
  isAddressGiven: false,
  localAddresses: [INNER, '10.2.0.5'],
  unadvertisedEndpoint: undefined,
  innerHosts: ['10.0.0.1'],
  lacksRoute: false,
  isInside: true,
  source: INNER,
};
const OUTSIDE = { unadvertisedEndpoint: { host: '192.0.2.1', port: 4_646 }, isInside: false, source: OUTER };
const withOuter = { ...settings, outerAddress: OUTER };

test.each<[string, Partial<NatFacts>]>([
  ['in a flat network', {}],
  ['that is seen at its other card', { source: '10.2.0.5' }],
  ['that asks an earlier release', { source: '' }],
  ['that has come through a load balancer', OUTSIDE],
  ['that is stopped by a firewall', { ...OUTSIDE, isInside: true, source: INNER, lacksRoute: true }],
  ['that advertises its outer address', { settings: { ...settings, address: OUTER }, source: OUTER }],
  ['beside the servers, as a client with an outer address', { role: 'client', settings: withOuter }],
])('a machine %s is not told of NAT', (_, facts) => {
  expect(checkNat({ ...FLAT, ...facts })).toEqual({ settings: facts.settings ?? settings });
});

test('a server behind NAT is warned, with the flags that work', () => {
  expect(checkNat({ ...FLAT, source: OUTER })).toEqual({
    settings,
    warning: expect.stringContaining(`-address=${OUTER} -bind=${INNER}`),
  });
});

test.each([
  ['server', '-address=OUTER -bind=INNER'],
  ['client', 'start -outer-address=OUTER'],
] as const)('a %s that cannot reach the inner addresses is told what the servers need', (role, remedy) => {
  expect(checkNat({ ...FLAT, ...OUTSIDE, role, lacksRoute: true }).problem?.remedy).toContain(remedy);
});

test('a client in another network advertises an outer address that it was given, and guesses none', () => {
  const facts = { ...FLAT, ...OUTSIDE, role: 'client' } as const;
  expect(checkNat({ ...facts, settings: withOuter })).toEqual({ settings: { ...withOuter, address: OUTER } });
  expect(checkNat(facts)).toEqual({ settings, warning: expect.stringContaining(`-outer-address=${OUTER}`) });
});

test('a client that reaches the servers only from outside records its own address as the outer one', () => {
  expect(checkNat({ ...FLAT, ...OUTSIDE, role: 'client', source: INNER }).settings.outerAddress).toBe(INNER);
});
