import { describe, expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import { array, assert, constantFrom, integer, property } from 'fast-check';
import { FixedRandom } from '../testing/fixed-random.js';
import { ServerList } from './server-list.js';

/** Creates a list in exactly the given order, with a random source that never swaps servers. */
const listOf = (...servers: readonly string[]): ServerList => {
  const list = new ServerList({ random: new FixedRandom(0.999_999) });
  list.replace(servers);
  expect(list.all()).toEqual(servers);
  return list;
};

describe('server list', () => {
  test('starts empty', () => {
    const list = new ServerList({ random: new SeededRandom(1) });
    expect([list.all(), list.first, list.size]).toEqual([[], undefined, 0]);
    list.failed('a');
    expect(list.all()).toEqual([]);
  });

  test('ignores the same servers in another order', () => {
    const list = listOf('a', 'b', 'c');
    expect(list.replace(['c', 'b', 'a'])).toBe(false);
    expect(list.all()).toEqual(['a', 'b', 'c']);
  });

  test.each([[['a', 'b']], [['a', 'b', 'd']], [['a', 'b', 'c', 'd']], [['x', 'y']], [[]]])(
    'replaces the list with different servers: %j',
    (servers) => {
      const list = listOf('a', 'b', 'c');
      expect(list.replace(servers)).toBe(true);
      expect(list.all().toSorted()).toEqual(servers);
    },
  );

  test('moves a failed server to the end if it was the first', () => {
    const list = listOf('a', 'b', 'c');
    list.failed('a');
    expect(list.all()).toEqual(['b', 'c', 'a']);
    list.failed('b');
    expect(list.all()).toEqual(['c', 'a', 'b']);
    list.failed('a');
    list.failed('unknown');
    expect(list.all()).toEqual(['c', 'a', 'b']);
    const single = listOf('a');
    single.failed('a');
    expect(single.first).toBe('a');
  });

  test('removes duplicates and shuffles new servers', () => {
    const orders = new Set<string>();
    assert(
      property(array(constantFrom('a', 'b', 'c', 'd', 'e')), integer(), (servers, seed) => {
        const list = new ServerList({ random: new SeededRandom(seed) });
        list.replace(servers);
        expect(list.all().toSorted()).toEqual([...new Set(servers)].toSorted());
        expect(list.replace(servers.toReversed())).toBe(false);
        orders.add(list.all().join());
      }),
    );
    expect(orders.size).toBeGreaterThan(10);
  });

  test('clients spread evenly, and only those move that a new server attracts or a removed one had', () => {
    const random = new SeededRandom(2);
    const lists = Array.from({ length: 3_000 }, () => new ServerList({ random }));
    const tell = (...servers: string[]) => lists.map((list) => (list.replace(servers) ? list.first : undefined));
    tell('a');
    const two = tell('a', 'b');
    const three = tell('a', 'b', 'c');
    for (const server of ['a', 'b', 'c']) {
      expect(Math.abs(three.filter((first) => first === server).length - 1_000)).toBeLessThan(100);
    }
    expect(three.filter((first, i) => first !== 'c' && first !== two[i])).toEqual([]);
    expect(tell('b', 'c').filter((first, i) => three[i] !== 'a' && first !== three[i])).toEqual([]);
  });

  describe('rebalancing', () => {
    const afterTwoFailures = (): ServerList => {
      const list = listOf('a', 'b', 'c');
      list.failed('a');
      list.failed('b');
      return list;
    };

    test.each([
      [['a', 'b'], ['a'], 'a'],
      [['b'], ['a', 'b'], 'b'],
      [[], ['a', 'b'], 'c'],
    ])('returns to the most preferred server of %j', async (alive: string[], expected, first) => {
      const list = afterTwoFailures();
      const asked: string[] = [];
      await list.rebalance((server) => Promise.resolve(asked.push(server) > 0 && alive.includes(server)));
      expect([asked, list.first]).toEqual([expected, first]);
    });

    test('changes nothing if the list was replaced in the meantime', async () => {
      const list = afterTwoFailures();
      await list.rebalance(() => Promise.resolve(list.replace(['x', 'y'])));
      expect(list.all()).toEqual(['x', 'y']);
    });
  });
});
