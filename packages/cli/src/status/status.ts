import type { FlagTable } from '@steppe/config';
import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { explained } from '../shared/acl-input.js';
import { meantObject } from './meant-object.js';
import { JOB } from '../shared/object-kinds.js';
import { OUTPUT_FLAGS } from '../shared/output-formats.js';
import { PAGE_FLAG } from '../shared/web-page.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  ...PAGE_FLAG,
  verbose: { kind: 'bool', usage: 'show all details and full ids' },
} as const satisfies FlagTable;

export const status = defineCommand({
  flags: FLAGS,
  takes: '[<id or prefix>]',
  help: 'Lists jobs, or shows the object with an id or prefix: a job, an allocation, an evaluation, a deployment, a node, a namespace or a node pool.',
  run: async (invocation) => {
    const { args } = invocation;
    const [id] = args;
    if (id === undefined) return (await JOB.load()).run(invocation);
    const { kind, name } = await explained('Error querying: ', () => meantObject(clientOf(invocation), id));
    return (await kind.load()).run({ ...invocation, args: [name] });
  },
});
