// Runs enough jobs through a server to fill its bounded buffers, which takes the soak many hours, and follows its live heap.
import { mapLimit } from '@steppe/runtime/internal';
import { eventually } from '@steppe/testing';
import { withRegion } from './fleet/fleet-runs.js';
import { WRITERS } from './job-burst.js';
import { JobRegistrar } from './job-registrar.js';
import { table } from './statistics.js';

/** Enough for the largest buffer, that of shared strings, to be emptied once. */
const ROUNDS = 40;
const JOBS = 2_000;
const NODES = 50;

export const run = (): Promise<string> =>
  withRegion({}, async ({ servers, first, fleet, probe }) => {
    const registrar = new JobRegistrar(servers);
    registrar.shape = { count: 1, memoryMb: 64, type: 'service' };
    const rows: string[][] = [];
    try {
      await fleet.growTo(NODES);
      for (let done = 0; done < ROUNDS * JOBS; done += JOBS) {
        await registrar.growTo(done + JOBS, WRITERS);
        await fleet.until(({ running }) => running >= JOBS);
        const numbers = Array.from({ length: JOBS }, (_, at) => done + at + 1);
        await mapLimit(numbers, WRITERS, (number) => registrar.purge(number));
        await registrar.evaluated();
        await fleet.until(({ running }) => running === 0);
        await first.put('/v1/system/gc', {});
        await eventually(async () => {
          if ((await first.json<readonly unknown[]>('/v1/evaluations?per_page=1')).length > 0)
            throw new Error('evaluations are left');
        });
        rows.push([(done + JOBS).toLocaleString('en'), `${(await probe.readLiveHeapMb(first.pid)).toFixed(1)} MB`]);
        process.stderr.write(`${rows.at(-1)?.join(' jobs: ')}\n`);
      }
    } finally {
      registrar.close();
    }
    return [
      `In each round, one server places ${JOBS} jobs on ${NODES} simulated nodes. They run, and are purged and collected. ` +
        'The live heap is that of all threads with their buffers, after forced collections.',
      table(['jobs so far', 'live heap'], rows),
    ].join('\n\n');
  });
