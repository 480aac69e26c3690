import { INGRESS_JOB } from './ingress-job.js';

/** Its job holds a management token, so the name has a dot, which no rule of a policy can have. */
export const BACKUPS_NAMESPACE = 'steppe.backups';
export const NOTIFICATIONS_NAMESPACE = 'steppe-notifications';

const OWN: ReadonlySet<string> = new Set([INGRESS_JOB.namespace, NOTIFICATIONS_NAMESPACE, BACKUPS_NAMESPACE]);

/** Whether the namespace is that of one of Steppe's own jobs, which hold keys and tokens. */
export const isOwnNamespace = (namespace: string): boolean => OWN.has(namespace);

/** Whether only a rule with the exact name of the namespace grants a capability, and no pattern does. */
export const needsExactRule = (namespace: string, capability: string): boolean =>
  OWN.has(namespace) && capability !== 'list-jobs' && capability !== 'read-job';
