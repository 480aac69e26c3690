import { INTEGER, named, objectOf, orNull, TEXT } from '@steppe/http/schema';

const USAGE = named('Usage', {
  ...objectOf({
    Reserved: { ...INTEGER, description: 'What allocations have reserved.' },
    Total: { ...orNull(INTEGER), description: 'The capacity of a node, or the hard limit of a job; null without one.' },
    Used: { ...orNull(INTEGER), description: 'Null without a recent measurement.' },
  }),
  description: 'CPU in MHz, or memory in bytes.',
});

const FIELDS = { CPU: USAGE, ID: TEXT, Memory: USAGE, Time: { ...INTEGER, description: 'Unix seconds.' } };

export const NODE_USAGE = named('NodeUsage', objectOf(FIELDS));
export const JOB_USAGE = named('JobUsage', objectOf({ ...FIELDS, Namespace: TEXT }));
