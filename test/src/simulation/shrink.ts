import type { History, Step } from './history.js';

/** Removes steps and settings for as long as the history still fails. */
export async function shrink(history: History, fails: (smaller: History) => Promise<boolean>): Promise<History> {
  let { steps } = history;
  const attempt = async (smaller: readonly Step[]): Promise<void> => {
    if (await fails({ seed: history.seed, steps: smaller })) steps = smaller;
  };
  for (let before: readonly Step[] = []; before !== steps; ) {
    before = steps;
    for (const subject of new Set(steps.flatMap((step) => subjectOf(step) ?? []))) {
      await attempt(steps.filter((step) => subjectOf(step) !== subject));
    }
    for (const size of [6, 1]) {
      for (let at = steps.length - size; at >= 0; at -= size) await attempt(steps.toSpliced(at, size));
    }
    for (const [at, step] of steps.entries()) {
      for (const key of Object.keys(settingsOf(step))) await attempt(steps.with(at, without(steps[at] ?? step, key)));
    }
  }
  return { seed: history.seed, steps };
}

function subjectOf(step: Step): string | undefined {
  if ('job' in step) return step.job;
  return 'node' in step ? step.node : undefined;
}

const settingsOf = (step: Step): object => ('with' in step ? step.with : {});

const without = (step: Step, key: string): Step =>
  ({ ...step, with: Object.fromEntries(Object.entries(settingsOf(step)).filter(([name]) => name !== key)) }) as Step;
