import type { Job } from '@steppe/domain';
import { computed, described, encoderOf, field } from '@steppe/domain/internal';
import { ANYTHING, FLAG, INTEGER, listOf, named, objectOf, oneOf, TEXT } from '@steppe/http/schema';
import type { ImportResult } from '@steppe/region/internal';

/** In the order of an import: an object may refer to those of earlier kinds. */
export const IMPORT_KINDS = [
  'node-pools',
  'namespaces',
  'scheduler-configuration',
  'acl-policies',
  'acl-roles',
  'acl-tokens',
  'auth-methods',
  'binding-rules',
  'variables',
  'host-volumes',
  'jobs',
  'volume-claims',
  'csi-holds',
  'csi-volumes',
] as const;

const JOB_KEY = { ID: TEXT, Namespace: TEXT };

export const IMPORT_KIND = oneOf(...IMPORT_KINDS);

export const IMPORT_REQUEST = named(
  'ImportRequest',
  objectOf(
    {
      Kind: IMPORT_KIND,
      Objects: {
        ...listOf(ANYTHING),
        description:
          "As Nomad's API returns them. A job is an object with its `Versions`, which have the job's `Status`, their `Submissions`, and the current `Version`. A CSI volume may have a `File` with `Secrets` and `MountFlags`. A CSI hold has the volume's `Namespace` and `ID`, and the `AccessModes` in which Nomad uses it; none end it.",
      },
    },
    { Overwrite: { ...FLAG, description: 'Resolve conflicts in favour of these objects, except for jobs that run.' } },
  ),
);

export const IMPORT_RESULT = computed<ImportResult>('ImportResult')({
  Key: field(described(TEXT, 'Identifies the object among those of its kind.'), (result) => result.key),
  Omissions: field(
    listOf(described(TEXT, 'A part of the object that was not copied.')),
    (result) => result.omissions ?? [],
  ),
  Outcome: field(oneOf('created', 'updated', 'unchanged', 'conflict', 'refused'), (result) => result.outcome),
  Reason: field(described(TEXT, 'The cause of a conflict or a refusal.'), (result) => result.reason ?? ''),
});
export const encodeImportResult = encoderOf(IMPORT_RESULT);

export const HELD_JOB = computed<{ readonly job: Job; readonly isPartial: boolean }>('HeldJob')({
  ID: field(TEXT, ({ job }) => job.id),
  Namespace: field(TEXT, ({ job }) => job.namespace),
  ParameterizedJob: field(FLAG, ({ job }) => job.parameterized !== undefined && !job.dispatched),
  Partial: field(
    described(FLAG, 'Its import was interrupted, so it cannot be released.'),
    ({ isPartial }) => isPartial,
  ),
  Periodic: field(FLAG, ({ job }) => job.periodic !== undefined),
  Type: field(TEXT, ({ job }) => job.type),
  Version: field(INTEGER, ({ job }) => job.version),
});
export const encodeHeldJob = encoderOf(HELD_JOB);

export const RELEASE_REQUEST = named('ReleaseRequest', objectOf({ Jobs: listOf(objectOf(JOB_KEY)) }));

export const RELEASE_RESULT = named(
  'ReleaseResult',
  objectOf({
    ...JOB_KEY,
    EvalID: TEXT,
    Outcome: oneOf('released', 'unchanged', 'refused'),
    Reason: described(TEXT, 'The cause of a refusal.'),
    Warnings: listOf(TEXT),
  }),
);
