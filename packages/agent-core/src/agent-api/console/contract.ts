import { defineContract } from '@steppe/http';
import { listOf, named, objectOf, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';

const ENTRY = named(
  'ConsoleEntry',
  objectOf({
    Name: TEXT,
    Title: TEXT,
    Group: TEXT,
    URL: { ...TEXT, description: 'The target of a link; empty for a page.' },
    Module: { ...TEXT, description: 'The ES module of a page, relative to `/ui/`; empty for a link.' },
  }),
);

/** The contributed entries of the console's navigation that the caller may see. */
export const CONSOLE_API = defineResource({
  name: 'agent-console',
  errors: {},
  routes: () => ({
    list: defineContract({
      path: '/v1/agent/console',
      methods: ['GET'],
      summary: 'List the links and pages that were added to the web console.',
      describes: { reply: listOf(ENTRY) },
      // The entries belong to the agent that serves the console, whichever region it shows.
      ignoresRegion: true,
      acl: { requires: [], later: 'the permission of each entry', tokenErrors: 'plain' },
    }),
  }),
});
