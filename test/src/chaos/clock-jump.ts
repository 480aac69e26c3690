import { createTempDirectory, eventually } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { smallTask } from './job-parts.js';
import { RegionApi } from './region-api.js';
import type { ChaosRegion, Member } from './region.js';

const PERIOD_SECONDS = 3;
/** Back over launches that have run, and then far ahead. */
const SHIFTS_SECONDS = [-2 * PERIOD_SECONDS, 86_400];
const WRONG_FOR_MS = 8_000;

/** Sets the clocks of machines wrong and right again. @throws an `Error` if a periodic job then pauses or repeats a launch */
export async function jumpClocks(region: ChaosRegion, members: readonly Member[]): Promise<void> {
  const api = new RegionApi(region);
  const directory = createTempDirectory(region.directory);
  const [jobId, script, log] = [basename(directory), join(directory, 'script'), join(directory, 'launches')];
  // The ID of a launch ends in its time.
  writeFileSync(script, 'echo "${NOMAD_JOB_ID##*-}" >>"$1"');
  writeFileSync(log, '');
  const readLaunches = (): readonly number[] => readFileSync(log, 'utf8').split('\n').slice(0, -1).map(Number);
  const expectLaunch = (when: string): Promise<void> => {
    const sinceMs = Date.now();
    return eventually(() => {
      if (!readLaunches().some((at) => at * 1_000 > sinceMs && at * 1_000 <= Date.now()))
        throw new Error(`launches are missing ${when}`);
    });
  };
  await api.put('/v1/jobs', { Job: periodicJob(jobId, smallTask('/bin/sh', [script, log])) });
  try {
    await expectLaunch('before the clock jumps');
    for (const seconds of SHIFTS_SECONDS) {
      for (const { machine } of members) machine?.shiftClock(seconds);
      await pause(WRONG_FOR_MS);
      for (const { machine } of members) machine?.shiftClock(0);
      await expectLaunch(`after the clock was off by ${seconds} s`);
    }
  } finally {
    await api.purge(jobId);
  }
  const twice = readLaunches().filter((at, i, all) => all.indexOf(at) !== i);
  if (twice.length > 0) throw new Error(`the launches of ${twice.join(', ')} ran twice`);
}

const periodicJob = (ID: string, task: object): object => ({
  ID,
  Type: 'batch',
  Periodic: { Enabled: true, SpecType: 'cron', Spec: `*/${PERIOD_SECONDS} * * * * * *` },
  TaskGroups: [
    {
      Name: 'g',
      // A replacement would look like a second launch.
      Disconnect: { LostAfter: 7 * 86_400e9, Replace: false },
      EphemeralDisk: { SizeMB: 10 },
      Tasks: [task],
    },
  ],
});
