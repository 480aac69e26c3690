// Inputs that few regions have. They are added to a finished history, so that they leave its other choices alone.
import type { SeededRandom } from '@steppe/runtime/simulation';
import { RARE_CONDITION_NAMES } from './conditions.js';
import { PLUGIN } from './csi/volume-uses.js';
import type { Step } from './history.js';
import { isOnEveryNode, type JobFile } from './job-file.js';

type Pick = <const T>(choices: readonly T[]) => T;

interface RareInput {
  /** Settings for the first version of a job. */
  readonly settings?: (file: JobFile, pick: Pick) => JobFile;
  /** Steps that may follow another one. */
  readonly after?: (step: Step, pick: Pick) => readonly Step[];
}

const wait = (seconds: number): Step => ({ do: 'wait', seconds });

const RARE_INPUTS = {
  upgrades: {
    settings: (file) => (isOnEveryNode(file) ? {} : { hasScalingPolicy: true }),
    after: (step) => (step.do === 'wait' ? [{ do: 'upgrade' }] : []),
  },
  'health-checks': {
    settings: (_file, pick) => ({
      updateCheck: pick(['manual', 'task_states']),
      ...pick([{}, { migrateCheck: 'task_states' }]),
    }),
    after: (step, pick) =>
      step.do === 'run'
        ? [
            wait(15),
            pick<Step>([
              { do: 'mark-healthy', job: step.job },
              { do: 'mark-unhealthy', job: step.job, nth: 0 },
            ]),
          ]
        : [],
  },
  'task-restarts': {
    after: (step, pick) => ('job' in step ? [{ do: 'restart-task', job: step.job, nth: pick([0, 1]) }] : []),
  },
  'rejection-tracker': {
    after: (step) => (step.do === 'configure' ? [{ do: 'track-rejections' }] : []),
  },
  'broken-disks': {
    after: (step, pick) =>
      step.do === 'create-volume'
        ? [
            pick<Step>([
              { do: 'break-disk', volume: step.volume, seconds: pick([100, 1_000]) },
              { do: 'lose-disk', volume: step.volume },
            ]),
          ]
        : [],
  },
  'late-plans': {
    after: (step, pick) =>
      step.do === 'disconnect'
        ? [{ do: 'await-plan' }, { do: pick(['reconnect', 'reconnect', 'purge-node']), node: step.node }]
        : [],
  },
  'rare-constraints': {
    settings: (file, pick) =>
      pick<JobFile>([
        { constraint: pick(RARE_CONDITION_NAMES) },
        isOnEveryNode(file) ? {} : { distinct: pick(['job-racks', 'off']) },
      ]),
  },
  're-elections': {
    after: (step, pick) =>
      'job' in step && pick([true, false]) ? [{ do: 'lose-leadership', seconds: pick([0, 20]) }] : [],
  },
} as const satisfies Readonly<Record<string, RareInput>>;

export type RareFeature = keyof typeof RARE_INPUTS;

export const RARE_FEATURES = Object.keys(RARE_INPUTS) as RareFeature[];

export function withRareInputs(
  steps: readonly Step[],
  random: SeededRandom,
): { readonly features: readonly RareFeature[]; readonly steps: readonly Step[] } {
  const pick: Pick = (choices) => choices[Math.floor(random.next() * choices.length)] as (typeof choices)[number];
  const features = RARE_FEATURES.filter(() => pick([true, false]));
  const inputs = features.map((name): RareInput => RARE_INPUTS[name]);
  const known = new Set([PLUGIN]);
  const edit = (step: Step): Step => {
    if (step.do !== 'run' || known.has(step.job)) return step;
    known.add(step.job);
    const settings = inputs.map((input) => input.settings?.(step.with, pick));
    return { ...step, with: Object.assign({}, step.with, ...settings) as JobFile };
  };
  const follow = (step: Step): readonly Step[] =>
    inputs.flatMap(({ after }) => (after !== undefined && pick([true, false, false]) ? after(step, pick) : []));
  return { features, steps: steps.flatMap((step) => [edit(step), ...follow(step)]) };
}
