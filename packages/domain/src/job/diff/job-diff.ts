import { encodeJson } from '@steppe/values';
import type { AnyWireSchema } from '../../wire/wire-schema.js';
import { JOB_WIRE, type Job } from '../job.js';
import { TASK_GROUP_WIRE } from '../task-group.js';
import { TASK_WIRE } from '../task.js';
import { differences, orNull, typeOf } from './block-diff.js';
import type { DiffType, JobDiff, ObjectDiff, TaskDiff, TaskGroupDiff } from './diff-shapes.js';
import { isChange, displayValue } from './field-diffs.js';
import type { Block, BlockPair } from './pair-blocks.js';

/**
 * Compares the specifications of two versions of a job. `nomad job plan` shows the result.
 * @param before - `undefined` for a new job
 */
export function diffJobs(before: Job | undefined, after: Job): JobDiff {
  const steps = jobDiffSteps(before, after);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Compares like {@link diffJobs}, but yields before each group. */
export function* jobDiffSteps(before: Job | undefined, after: Job): Generator<void, JobDiff> {
  const pair: BlockPair = [before === undefined ? undefined : JOB_WIRE.encode(before), JOB_WIRE.encode(after)];
  const { fields, objects } = differences({ schema: JOB_WIRE, name: 'Job' }, pair, false);
  const groups: TaskGroupDiff[] = [];
  for (const [name, group] of pairsByName(pair, 'TaskGroups')) {
    yield;
    groups.push(groupDiff(name, group));
  }
  const isChanged = [...fields, ...objects, ...groups].some(isChange);
  return {
    Type: before === undefined ? 'Added' : isChanged ? 'Edited' : 'None',
    ID: after.id,
    Fields: orNull(fields),
    Objects: orNull(objects),
    TaskGroups: orNull(groups),
  };
}

const groupDiff = (name: string, pair: BlockPair): TaskGroupDiff => ({
  ...partDiff(name, { schema: TASK_GROUP_WIRE, name: 'TaskGroup' }, pair),
  Tasks: orNull(pairsByName(pair, 'Tasks').map(([name, task]) => taskDiff(name, task))),
  Updates: null,
});

const taskDiff = (name: string, pair: BlockPair): TaskDiff => ({
  ...partDiff(name, { schema: TASK_WIRE, name: 'Task' }, pair),
  Annotations: null,
});

/** A group or a task. It counts as edited even if its changes are not shown. */
function partDiff(
  name: string,
  kind: { readonly schema: AnyWireSchema; readonly name: string },
  pair: BlockPair,
): ObjectDiff {
  const { fields, objects } = differences(kind, pair, false);
  return { Type: typeOfPart(pair), Name: name, Fields: orNull(fields), Objects: orNull(objects) };
}

/** Compares with sorted keys, because stored maps may have another key order. */
const typeOfPart = ([before, after]: BlockPair): DiffType =>
  before !== undefined && after !== undefined && encodeJson(before) === encodeJson(after)
    ? 'None'
    : typeOf(before, after);

/** Pairs named objects with those that had the same name before, sorted by name. */
function pairsByName(pair: BlockPair, field: string): readonly (readonly [name: string, pair: BlockPair])[] {
  const [old, fresh] = pair.map(
    (block) => new Map(((block?.[field] ?? []) as readonly Block[]).map((part) => [displayValue(part['Name']), part])),
  );
  const names = [...new Set([...(fresh?.keys() ?? []), ...(old?.keys() ?? [])])].toSorted();
  return names.map((name) => [name, [old?.get(name), fresh?.get(name)]]);
}
