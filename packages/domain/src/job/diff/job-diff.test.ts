import { describe, expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { encodeJson } from '@steppe/values';
import { canonicalJob } from '../canonical-job.js';
import { fillJob } from '../document/fill-job.js';
import { readJobDocument } from '../document/read-job-document.js';
import { JOB_WIRE, type Job } from '../job.js';
import { vectorNames, writtenJob } from '../testing/recorded-jobs.js';
import type { JobDiff, ObjectDiff } from './diff-shapes.js';
import { diffJobs } from './job-diff.js';

const DEFAULTS = { priority: 50, region: 'global' };
const jobOf = (json: object): Job => canonicalJob(JOB_WIRE.decode(fillJob(readJobDocument(json)), 'Job'), DEFAULTS);

const TASK = { Name: 'main', Driver: 'raw_exec', Config: { command: 'sleep' } };
const webOf = (changes: object = {}, group: object = {}, task: object = {}): Job =>
  jobOf({ ID: 'web', TaskGroups: [{ Name: 'front', Tasks: [{ ...TASK, ...task }], ...group }], ...changes });

const field = (Type: string, Name: string, Old: string, New: string) => ({ Type, Name, Old, New, Annotations: null });

/** A recorded change, see the README in its directory. */
interface Recorded {
  readonly before: object;
  readonly after: object;
  readonly diff: JobDiff;
}

const DIRECTORY = new URL('../../../test/job-diff/', import.meta.url);
const recorded = readdirSync(DIRECTORY)
  .filter((file) => file.endsWith('.json'))
  .flatMap((file) => {
    const changes = JSON.parse(readFileSync(new URL(file, DIRECTORY), 'utf8')) as readonly Recorded[];
    return changes.map((change, index) => [`${file.replace('.json', '')} ${index + 1}`, change] as const);
  });

/** Removes what plans add, and sorts the blocks. */
function comparable(diff: JobDiff) {
  const keyOf = ({ Type, Name, Fields }: ObjectDiff): string =>
    [Type, Name, ...(Fields ?? []).map((each) => `${each.Name}:${each.Old}:${each.New}`)].join(' ');
  const sorted = (objects: readonly ObjectDiff[] | null): unknown =>
    objects
      ?.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
      .map((object) => ({ ...object, Objects: sorted(object.Objects) })) ?? null;
  const plain = (fields: JobDiff['Fields']) => fields?.map((each) => ({ ...each, Annotations: null })) ?? null;
  return {
    ...diff,
    Objects: sorted(diff.Objects),
    TaskGroups: diff.TaskGroups?.map((group) => ({
      ...group,
      Updates: null,
      Fields: plain(group.Fields),
      Objects: sorted(group.Objects),
      Tasks: group.Tasks?.map((task) => ({ ...task, Annotations: null, Objects: sorted(task.Objects) })),
    })),
  };
}

describe('diffJobs', () => {
  test.each(recorded)('returns the recorded diff: %s', (_, { before, after, diff }) => {
    expect(comparable(diffJobs(jobOf(before), jobOf(after)))).toEqual(comparable(diff));
  });

  test('ignores fields that only servers maintain', () => {
    const noted = { ...webOf(), version: 3, status: 'running', modifyIndex: 9, submitTimeMs: 5, jobModifyIndex: 8 };
    expect(diffJobs(webOf(), noted)).toEqual({
      Type: 'None',
      ID: 'web',
      Fields: null,
      Objects: null,
      TaskGroups: [
        {
          Type: 'None',
          Name: 'front',
          Fields: null,
          Objects: null,
          Tasks: [{ Type: 'None', Name: 'main', Fields: null, Objects: null, Annotations: null }],
          Updates: null,
        },
      ],
    });
  });

  test.each(vectorNames('json'))('finds no difference between a stored job and its original: %s', (name) => {
    const written = jobOf(writtenJob(name));
    const kept = JOB_WIRE.decode(JSON.parse(encodeJson(JOB_WIRE.encode(written))), 'Job');
    const changes = diffJobs(written, { ...kept, priority: kept.priority + 1 });
    expect(changes.Fields?.map(({ Name }) => Name)).toEqual(['Priority']);
    expect(changes.Objects).toBeNull();
    expect((changes.TaskGroups ?? []).filter(({ Type }) => Type !== 'None')).toEqual([]);
  });

  test('shows blocks in the same order as Nomad', () => {
    const constraint = { LTarget: '${attr.cpu.arch}', RTarget: 'arm64', Operand: '=' };
    const changes = { Constraints: [constraint], Count: 2, RestartPolicy: { Attempts: 5 }, Update: { MaxParallel: 2 } };
    const [group] = diffJobs(webOf(), webOf({}, changes)).TaskGroups ?? [];
    expect(group?.Objects?.map(({ Type, Name }) => `${Type} ${Name}`)).toEqual([
      'Added Constraint',
      'Edited RestartPolicy',
      'Edited Update',
    ]);
  });

  test('also shows changes that Nomad omits: spreads, lifecycles and the pace of updates', () => {
    const spread = { Attribute: '${node.datacenter}', Weight: 50 };
    const diff = diffJobs(
      webOf(),
      webOf({ Spreads: [spread] }, { Update: { Stagger: 60e9 } }, { Lifecycle: { Hook: 'prestart' } }),
    );
    expect(diff).toMatchObject({ Type: 'Edited', Objects: [{ Type: 'Added', Name: 'Spread' }] });
    const [group] = diff.TaskGroups ?? [];
    expect(group?.Objects?.[0]?.Fields).toContainEqual(field('Edited', 'Stagger', '30000000000', '60000000000'));
    expect(group?.Tasks?.[0]?.Objects).toMatchObject([{ Type: 'Added', Name: 'Lifecycle' }]);
  });

  test('shows every field of new jobs, and of added and removed groups', () => {
    const diff = diffJobs(undefined, webOf());
    expect(diff).toMatchObject({ Type: 'Added', TaskGroups: [{ Type: 'Added', Tasks: [{ Type: 'Added' }] }] });
    expect(diff.Fields).toContainEqual(field('Added', 'Type', '', 'service'));
    const renamed = diffJobs(webOf(), webOf({}, { Name: 'back' }));
    expect(renamed.TaskGroups?.map(({ Type, Name }) => `${Type} ${Name}`)).toEqual(['Added back', 'Deleted front']);
  });
});
