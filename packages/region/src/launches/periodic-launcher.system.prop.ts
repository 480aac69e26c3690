import { expect, test } from '@jest/globals';
import { PERIODIC_LAUNCHES } from '@steppe/state/internal';
import fc from 'fast-check';
import { LaunchingServer, Launches } from '../testing/launches.js';

const PERIOD_MS = 10_000;
/** Two servers may both believe that they lead. */
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('wait'), ms: fc.integer({ min: 1, max: 40_000 }) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('lead', 'follow'), server: fc.nat(1) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('set clock'),
      server: fc.nat(1),
      aheadMs: fc.integer({ min: -120_000, max: 120_000 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('force'), server: fc.nat(1) }) },
);

test('no due time is launched twice and none is forgotten, whatever happens to leaders and clocks', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 25 }), async (steps) => {
      const region = new Launches();
      await region.start();
      region.loseLeader();
      const servers = [new LaunchingServer(region), new LaunchingServer(region)] as const;
      for (const { launcher } of servers) await launcher.start();
      await region.submit({ Periodic: { Specs: ['*/10 * * * * * *'] } });
      const times: number[] = [];
      let children = 0;
      region.state.onDidCommit((commit) => {
        const row = region.state.snapshot().get(PERIODIC_LAUNCHES, 'default/nightly');
        const tables = new Set(commit?.mutations.map(({ table }) => table));
        const isLaunch = tables.has(PERIODIC_LAUNCHES.name) && region.children().length > children;
        children = region.children().length;
        if (isLaunch) times.push(row?.launchMs ?? 0);
      });
      const startMs = region.clock.now();
      let [latestMs, forced, term] = [startMs, 0, 0];
      const noteTime = (): void => {
        latestMs = Math.max(latestMs, ...servers.map(({ clock }) => clock.now()));
      };
      for (const each of steps) {
        noteTime();
        if ('ms' in each) await region.clock.advance(each.ms);
        else if ('aheadMs' in each) servers[each.server as 0 | 1].clock.aheadMs = each.aheadMs;
        else if (each.kind === 'force') {
          await servers[each.server as 0 | 1].periodic.force(region.key);
          forced += 1;
        } else servers[each.server as 0 | 1].leadership.set(each.kind === 'lead', (term += 1));
        noteTime();
      }
      expect(region.children().length - forced).toBe(times.length);
      expect(times).toEqual([...new Set(times)]);

      const before = region.children().length;
      servers[0].clock.aheadMs = 0;
      servers[0].leadership.set(true, (term += 1));
      // A clock may have been ahead until now.
      await region.clock.advance(Math.max(0, latestMs - region.clock.now()) + 2 * PERIOD_MS);
      expect(region.children().length).toBeGreaterThan(before);
      for (const { launcher } of servers) await launcher.stop();
      await region.stop();
    }),
    { numRuns: 100, endOnFailure: true },
  );
});
