import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { AMOUNT, JOB_FILE } from './job-file.js';
import { MACHINE } from './machine.js';

const NAME = v.pipe(v.string(), v.regex(/^[\w/-]+$/));

/** A step is valid in every state, so any subset of a history is a history. Durations are in seconds. */
const STEP = v.variant('do', [
  v.strictObject({ do: v.picklist(['wait', 'new-leader', 'storage-faults']), seconds: AMOUNT }),
  // The leader keeps its process, and is elected again. A pause lets the next steps pile up for one evaluation.
  v.strictObject({ do: v.picklist(['lose-leadership', 'pause-broker']), seconds: AMOUNT }),
  // `settle` waits until the region is at rest, and checks the promises about that.
  v.strictObject({ do: v.picklist(['settle', 'gc', 'enable-preemption', 'slow-commits']) }),
  v.strictObject({ do: v.picklist(['disable-preemption', 'spread-load', 'oversubscribe', 'compare-few']) }),
  // Each brings a new leader: one that counts rejected plans, or one that finds the rows of an early release.
  v.strictObject({ do: v.picklist(['track-rejections', 'upgrade']) }),
  // Leaves out the days of rest at the end, which take most of the time.
  v.strictObject({ do: v.literal('end-early') }),
  // Aim the next steps at a moment: the next plan, or its commit, is delayed, or a plan or a call to a plugin is awaited.
  v.strictObject({ do: v.picklist(['delay-plan', 'delay-commit', 'await-plan', 'await-call']) }),
  // The next commit fails, without or with its effect.
  v.strictObject({ do: v.picklist(['fail-commit', 'lose-commit-reply']) }),
  // Edits the job's file, and submits it.
  v.strictObject({ do: v.literal('run'), job: NAME, with: JOB_FILE }),
  v.strictObject({ do: v.literal('scale'), job: NAME, count: AMOUNT }),
  v.strictObject({
    do: v.picklist(['revert', 'crash', 'finish', 'restart-task', 'stop-allocation', 'mark-unhealthy']),
    job: NAME,
    nth: AMOUNT,
  }),
  v.strictObject({
    do: v.picklist([
      'stop',
      'purge',
      'resubmit',
      'evaluate',
      'force-reschedule',
      'launch',
      'rotate-secret',
      'promote',
      'promote-second-group',
      'fail',
      'fail-outdated',
      'pause',
      'resume',
      'tag',
      'mark-healthy',
    ]),
    job: NAME,
  }),
  v.strictObject({
    do: v.literal('create-volume'),
    volume: v.string(),
    rack: v.exactOptional(v.string()),
    /** Another volume, whose disk it shares. */
    on: v.exactOptional(v.string()),
  }),
  // The disk cannot be attached for a while.
  v.strictObject({ do: v.literal('break-disk'), volume: v.string(), seconds: AMOUNT }),
  // `lose-disk` deletes an unused disk behind the back of the servers.
  v.strictObject({ do: v.picklist(['delete-volume', 'lose-disk']), volume: v.string() }),
  // Creates the volume of the ingress.
  v.strictObject({ do: v.literal('host-ingress'), node: NAME }),
  // Adds a machine, or changes its settings.
  v.strictObject({ do: v.literal('configure'), node: NAME, with: MACHINE }),
  v.strictObject({
    do: v.literal('drain'),
    node: NAME,
    deadline: v.number(),
    keepsSystem: v.exactOptional(v.boolean()),
  }),
  v.strictObject({ do: v.picklist(['enable', 'disable', 'purge-node', 'disconnect', 'reconnect', 'lie']), node: NAME }),
  // The agent announces a restart and stops. `reconnect` starts the next one.
  v.strictObject({ do: v.literal('restart-agent'), node: NAME }),
]);

export type Step = v.InferOutput<typeof STEP>;

export interface History {
  /** Decides ids, latencies and the scheduler's random choices. */
  readonly seed: number;
  readonly steps: readonly Step[];
}

/** JSON Lines: the seed, then one step in each line. */
export const formatHistory = ({ seed, steps }: History): string =>
  [{ seed }, ...steps].map((line) => `${JSON.stringify(line)}\n`).join('');

/** @throws SyntaxError naming the line that is invalid */
export function parseHistory(text: string): History {
  const [first = '', ...lines] = text.split(/\r\n?|\n/).map((line) => line.trim());
  const { seed } = parseLine(v.object({ seed: v.pipe(v.number(), v.integer()) }), first || '{}', 1);
  return { seed, steps: lines.flatMap((line, at) => (line === '' ? [] : parseLine(STEP, line, at + 2))) };
}

function parseLine<T>(schema: v.GenericSchema<unknown, T>, line: string, number: number): T {
  try {
    return v.parse(schema, JSON.parse(line));
  } catch (error) {
    const path = v.isValiError(error) ? v.getDotPath(error.issues[0]) : null;
    const reason = v.isValiError(error) && error.issues[0].expected === 'never' ? 'unknown key' : errorMessage(error);
    throw new SyntaxError(`line ${number}${path === null ? '' : `, ${path}`}: ${reason}`, {
      cause: error,
    });
  }
}
