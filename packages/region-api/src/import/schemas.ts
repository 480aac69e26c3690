import { ANYTHING, FLAG, INTEGER, listOf, named, objectOf, oneOf, TEXT } from '@steppe/http/schema';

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
] as const;

const described = (description: string) => ({ ...TEXT, description });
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
          "As Nomad's API returns them. A job is an object with its `Versions`, which have the job's `Status`, their `Submissions`, and the current `Version`.",
      },
    },
    { Overwrite: { ...FLAG, description: 'Resolve conflicts in favour of these objects, except for jobs that run.' } },
  ),
);

export const IMPORT_RESULT = named(
  'ImportResult',
  objectOf({
    Key: described('Identifies the object among those of its kind.'),
    Omissions: listOf(described('A part of the object that was not copied.')),
    Outcome: oneOf('created', 'updated', 'unchanged', 'conflict', 'refused'),
    Reason: described('The cause of a conflict or a refusal.'),
  }),
);

export const HELD_JOB = named(
  'HeldJob',
  objectOf({
    ...JOB_KEY,
    ParameterizedJob: FLAG,
    Partial: { ...FLAG, description: 'Its import was interrupted, so it cannot be released.' },
    Periodic: FLAG,
    Type: TEXT,
    Version: INTEGER,
  }),
);

export const RELEASE_REQUEST = named('ReleaseRequest', objectOf({ Jobs: listOf(objectOf(JOB_KEY)) }));

export const RELEASE_RESULT = named(
  'ReleaseResult',
  objectOf({
    ...JOB_KEY,
    EvalID: TEXT,
    Outcome: oneOf('released', 'unchanged', 'refused'),
    Reason: described('The cause of a refusal.'),
    Warnings: listOf(TEXT),
  }),
);
