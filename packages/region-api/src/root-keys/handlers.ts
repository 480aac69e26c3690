import { json, type ApiRequest, type Reply } from '@steppe/http';
import type { SigningKeys } from '@steppe/region';
import type { SigningKey, StateStore } from '@steppe/state';
import { SIGNING_KEYS } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import type { ROOT_KEYS_API } from './contract.js';
import { rootKeyError } from './errors.js';
import { encodeOidcConfiguration, encodeRootKey } from './schemas.js';

interface RootKeyHandlersDeps {
  readonly state: StateStore;
  readonly keys: SigningKeys;
  /** `server.oidc_issuer`; empty to disable discovery. */
  readonly issuer: string;
}

interface RotateParameters {
  readonly full: boolean;
  readonly publishTimeMs: number | undefined;
}

export class RootKeyHandlers implements HandlersOf<typeof ROOT_KEYS_API> {
  readonly #deps: RootKeyHandlersDeps;

  constructor(deps: RootKeyHandlersDeps) {
    this.#deps = deps;
  }

  listPublicKeys(): Reply {
    const keys = this.#deps.state.snapshot().rows(SIGNING_KEYS).map(publicKey);
    // Caching is safe, because new keys are published long before most of their tokens are verified.
    return json({ keys }, { 'Cache-Control': 'public, max-age=60' });
  }

  readOidcConfiguration(): Reply {
    const { issuer } = this.#deps;
    if (issuer === '') throw rootKeyError('OIDC_DISABLED');
    return json(encodeOidcConfiguration(issuer));
  }

  list(): Reply {
    const snapshot = this.#deps.state.snapshot();
    return json(snapshot.rows(SIGNING_KEYS).map(encodeRootKey), {
      'X-Nomad-Index': `${snapshot.tableIndex(SIGNING_KEYS)}`,
      'X-Nomad-KnownLeader': 'true',
      'X-Nomad-LastContact': '0',
    });
  }

  async rotate({ parameters }: ApiRequest<RotateParameters>): Promise<Reply> {
    const { index, value } = await this.#deps.keys.rotate(parameters);
    return json({ Index: index, Key: encodeRootKey(value) }, { 'X-Nomad-Index': `${index}` });
  }

  async delete({ path, parameters }: ApiRequest<{ readonly force: boolean }>): Promise<Reply> {
    const { index } = await this.#deps.keys.remove(path['id'] ?? '', parameters);
    return json({ Index: index }, { 'X-Nomad-Index': `${index}` });
  }
}

const publicKey = ({ id, algorithm, publicKey: key }: SigningKey) => ({ ...key, alg: algorithm, kid: id, use: 'sig' });
