import { DESIRED_UPDATES_WIRE } from '@steppe/domain/internal';
import {
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  TIME,
  written,
  type JsonSchema,
  type Shape,
} from '@steppe/http/schema';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { EVALUATION, FAILED_PLACEMENTS } from '../evaluations/schemas.js';

const TEXTS = orNull(listOf(TEXT));
const TYPE = oneOf('None', 'Added', 'Deleted', 'Edited');
const FIELDS = orNull(
  listOf(named('FieldDiff', objectOf({ Annotations: TEXTS, Name: TEXT, New: TEXT, Old: TEXT, Type: TYPE }))),
);
/** Blocks contain blocks, so their description refers to itself. */
const OBJECTS: JsonSchema = orNull(
  listOf(
    named(
      'ObjectDiff',
      objectOf({
        Fields: FIELDS,
        Name: TEXT,
        Objects: orNull(listOf({ $ref: '#/components/schemas/ObjectDiff' })),
        Type: TYPE,
      }),
    ),
  ),
);
const differing = (title: string, more: Readonly<Record<string, Shape>>): JsonSchema =>
  named(title, objectOf({ Fields: FIELDS, Objects: OBJECTS, Type: TYPE, ...more }));

const TASK = differing('TaskDiff', { Annotations: TEXTS, Name: TEXT });
const GROUP = differing('TaskGroupDiff', {
  Name: TEXT,
  Tasks: orNull(listOf(TASK)),
  Updates: orNull(mapOf(INTEGER)),
});

/** Differences between two versions of a job. */
export const JOB_DIFF = differing('JobDiff', { ID: TEXT, TaskGroups: orNull(listOf(GROUP)) });

export const JOB_PLAN = named(
  'JobPlanResponse',
  objectOf({
    Annotations: objectOf({
      DesiredTGUpdates: mapOf(written(DESIRED_UPDATES_WIRE)),
      PreemptedAllocs: orNull(listOf(ALLOCATION_STUB)),
    }),
    CreatedEvals: orNull(listOf(EVALUATION)),
    Diff: orNull(JOB_DIFF),
    FailedTGAllocs: orNull(FAILED_PLACEMENTS),
    Index: INTEGER,
    JobModifyIndex: INTEGER,
    NextPeriodicLaunch: orNull(TIME),
    Warnings: TEXT,
  }),
);

export const JOB_VALIDATION = named(
  'JobValidateResponse',
  objectOf({ DriverConfigValidated: FLAG, Error: TEXT, ValidationErrors: TEXTS, Warnings: TEXT }),
);
