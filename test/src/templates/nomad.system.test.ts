import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { Comparison, comparisonObstacle, FAILS } from './comparison.js';

const obstacle = comparisonObstacle();

skipUnless(
  describe,
  obstacle === undefined,
  obstacle ?? '',
)('templates render what Nomad renders', () => {
  const comparison = new Comparison();
  beforeAll(() => comparison.start());
  afterAll(() => comparison.stop());

  test('both agents read Vault and Consul', async () => {
    const expected = { '{{ datacenters }}': '[dc1]', '{{ len 1 }}': FAILS, '{{ secrets "secret" }}': '[]' };
    expect(await comparison.render(Object.keys(expected))).toEqual({ nomad: expected, steppe: expected });
  });
});
