import { ANONYMOUS_TOKEN } from '@steppe/acl/internal';
import { defineRoute, json, shapes, type ApiRequest, type HttpRouteContribution } from '@steppe/http';
import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ConsoleEntries, ServedEntry } from '../console/console-entries.js';

const { TEXT, listOf, named, objectOf } = shapes;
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

interface ConsoleRoutesDeps {
  readonly entries: ConsoleEntries;
  readonly logger: Logger;
}

/** `GET /v1/agent/console`: the contributed entries of the console's navigation that the caller may see. */
export class ConsoleRoutes implements HttpRouteContribution {
  readonly #deps: ConsoleRoutesDeps;

  constructor(deps: ConsoleRoutesDeps) {
    this.#deps = deps;
  }

  readonly routes = [
    defineRoute({
      path: '/v1/agent/console',
      methods: ['GET'],
      summary: 'List the links and pages that were added to the web console.',
      describes: { reply: listOf(ENTRY) },
      // The entries belong to the agent that serves the console, whichever region it shows.
      ignoresRegion: true,
      acl: { requires: [], later: 'the permission of each entry', tokenErrors: 'plain' },
      handle: async (request) => {
        // An entry without `requires` needs only a valid token.
        await request.permissions();
        const isSignedIn = (await request.caller()).accessorId !== ANONYMOUS_TOKEN.accessorId;
        const visible: ServedEntry[] = [];
        for (const entry of this.#deps.entries.all) {
          if (await this.#maySee(request, entry, isSignedIn)) visible.push(entry);
        }
        return json(visible.map(encodeEntry));
      },
    }),
  ];

  async #maySee(request: ApiRequest, { name, requires }: ServedEntry, isSignedIn: boolean): Promise<boolean> {
    if (requires === undefined) return isSignedIn;
    try {
      return await request.allows(requires);
    } catch (error) {
      this.#deps.logger.error('cannot check the permission of a console entry', {
        entry: name,
        error: errorMessage(error),
      });
      return false;
    }
  }
}

const encodeEntry = ({ name, title, group, url, module }: ServedEntry) => ({
  Group: group,
  Module: module,
  Name: name,
  Title: title,
  URL: url,
});
