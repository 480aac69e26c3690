import type { ApiRequest, ChoosingHandler } from '@steppe/http';
import type { Phase, Startable } from '@steppe/runtime';
import type { HandlersOf } from '../resource.js';
import type { LOGIN_API } from './contract.js';
import type { Logins, LoginsDeps } from './logins.js';
import { readFields } from './requests.js';

/** Routes logins. The code that verifies them is loaded for the first one. */
export class LoginHandlers implements HandlersOf<typeof LOGIN_API>, Startable {
  readonly name = 'logins';
  readonly phase: Phase = 'work';
  readonly logIn = this.#createHandler('logIn');
  readonly beginOidcLogin = this.#createHandler('begin');
  readonly completeOidcLogin = this.#createHandler('complete');
  readonly #deps: LoginsDeps;
  readonly #stopped = new AbortController();
  #logins: Promise<Logins> | undefined;

  constructor(deps: LoginsDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    // Nothing runs before the first login.
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
  }

  #createHandler(step: keyof Logins): ChoosingHandler<undefined> {
    return {
      choose: async (request) => ((await this.#isGlobal(request)) ? 'authoritative' : 'leader'),
      handle: async (request) => {
        this.#logins ??= import('./logins.js').then(({ Logins }) => new Logins(this.#deps, this.#stopped.signal));
        return (await this.#logins)[step](request);
      },
    };
  }

  async #isGlobal(request: ApiRequest): Promise<boolean> {
    const name = (await readFields(request)).get('authmethodname');
    return typeof name === 'string' && this.#deps.tokens.isGlobal(name);
  }
}
