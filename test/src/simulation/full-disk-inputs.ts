// A node whose disk fills, with the backups, the commands of an app and their imitations. They are added to a finished history.
import type { SeededRandom } from '@steppe/runtime/simulation';
import type { Step } from './history.js';
import type { JobFile } from './job-file.js';
import { BACKUPS } from './rows.js';

const COMMAND: JobFile = { type: 'batch', launch: 'dispatch', isAppPart: true, volume: 'writer', reschedule: 'never' };
/** Each of these changes makes a job more than a command. */
const IMITATIONS: readonly JobFile[] = [{ count: 2 }, { disk: 400 }, { twoGroups: true }, { isAppPart: false }];
/** The promises expect a node's evaluations in the commit of its change, which holds only for a few jobs. */
const MAX_ROUNDS = 4;

export function withFullDisk(steps: readonly Step[], random: SeededRandom): readonly Step[] {
  const pick = <const T>(choices: readonly T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  const node = 'full';
  const start: readonly Step[] = [
    { do: 'configure', node, with: { hasVolume: true, rack: 'r3', memory: pick([4_000, 4_000, 500]) } },
    { do: 'run', job: BACKUPS, with: { type: 'batch', launch: 'dispatch', rack: 'r3' } },
    { do: 'run', job: 'shop/run', with: { ...COMMAND, rack: 'r3', work: pick([30, 600]) } },
    { do: 'run', job: 'other/run', with: { ...COMMAND, rack: 'r3', ...pick(IMITATIONS) } },
    { do: 'wait', seconds: 5 },
  ];
  const round = (): readonly Step[] => [
    // A node that starts on a full disk offers next to no space.
    { do: 'configure', node, with: { hasDiskPressure: pick([true, true, true, false]), disk: pick([10, 100_000]) } },
    ...[1, 2, 3].map((): Step => ({ do: 'launch', job: pick([BACKUPS, 'shop/run', 'shop/run', 'other/run']) })),
  ];
  const waits = steps.flatMap((step, at) => (step.do === 'wait' ? at : [])).slice(0, MAX_ROUNDS);
  return steps.flatMap((step, at) =>
    waits.includes(at) ? [...(at === waits[0] ? start : []), ...round(), step] : [step],
  );
}
