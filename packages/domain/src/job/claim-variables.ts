const NAMES = [
  'job.region',
  'job.namespace',
  'job.id',
  'job.node_pool',
  'group.name',
  'alloc.id',
  'task.name',
  'node.id',
  'node.datacenter',
  'node.pool',
  'node.class',
  'vault.cluster',
  'vault.namespace',
  'vault.role',
] as const;
const VARIABLE = /\$\{([^{}]*)\}/g;

/** The variables that values of `vault.default_identity.extra_claims` may contain. */
export type ClaimVariables = Readonly<Record<(typeof NAMES)[number], string>>;

const isKnown = (name: string): name is keyof ClaimVariables => NAMES.some((each) => each === name);

/** Replaces the variables in one pass, so that a name that a job chose cannot bring in others. */
export const interpolateClaim = (text: string, variables: ClaimVariables): string =>
  text.replaceAll(VARIABLE, (written, name: string) => (isKnown(name) ? variables[name] : written));

/** The variables that would stay as they are written. */
export const unknownClaimVariables = (text: string): readonly string[] =>
  [...text.matchAll(VARIABLE)].filter(([, name = '']) => !isKnown(name)).map(([written]) => written);
