import { ANONYMOUS_TOKEN } from '@steppe/acl/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ConsoleEntries, ServedEntry } from '../../console/console-entries.js';
import type { HandlersOf } from '../resource.js';
import type { CONSOLE_API } from './contract.js';

interface ConsoleHandlersDeps {
  readonly entries: ConsoleEntries;
  readonly logger: Logger;
}

export class ConsoleHandlers implements HandlersOf<typeof CONSOLE_API> {
  readonly #deps: ConsoleHandlersDeps;

  constructor(deps: ConsoleHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    // An entry without `requires` needs only a valid token.
    await request.permissions();
    const isSignedIn = (await request.caller()).accessorId !== ANONYMOUS_TOKEN.accessorId;
    const visible: ServedEntry[] = [];
    for (const entry of this.#deps.entries.all) {
      if (await this.#maySee(request, entry, isSignedIn)) visible.push(entry);
    }
    return json(visible.map(encodeEntry));
  }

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

const encodeEntry = ({ name, title, group, url, module }: ServedEntry): object => ({
  Group: group,
  Module: module,
  Name: name,
  Title: title,
  URL: url,
});
