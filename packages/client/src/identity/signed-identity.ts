import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { HeldIdentity } from '@steppe/domain/internal';
import type { Logger } from '@steppe/runtime';
import { CoalescingRunner, replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { readFile } from 'node:fs/promises';
import * as v from 'valibot';

export type IdentityClaims = Readonly<Record<string, unknown>>;

interface Decoded {
  readonly jwt: string;
  readonly claims: IdentityClaims;
  readonly held: HeldIdentity;
}

const UNIX_SECONDS = v.pipe(
  v.number(),
  v.check((seconds) => seconds >= 0 && Number.isSafeInteger(seconds * 1_000)),
);
const HEADER = v.object({ kid: v.string() });
const CLAIMS = v.object({ iat: UNIX_SECONDS, exp: UNIX_SECONDS, nomad_node_id: v.string() });

const NONE: HeldIdentity = { keyId: '', issuedAtMs: 0, expiresAtMs: 0 };

/** Keeps the identity that the servers have signed for this node. Only they verify it. */
export class SignedIdentity {
  readonly #nodeId: string;
  readonly #file: string | undefined;
  readonly #logger: Logger;
  readonly #saves = new CoalescingRunner(() => this.#save());
  #current: Decoded | undefined;
  /** True at first, because a restart may have changed what the claims say. */
  #wantsRenewal = true;

  /** @param options - `file`: `undefined` if the node keeps nothing across a restart */
  constructor(
    { nodeId, file }: { readonly nodeId: string; readonly file: string | undefined },
    { logger }: { readonly logger: Logger },
  ) {
    this.#nodeId = nodeId;
    this.#file = file;
    this.#logger = logger;
  }

  get jwt(): string | undefined {
    return this.#current?.jwt;
  }

  get claims(): IdentityClaims | undefined {
    return this.#current?.claims;
  }

  /** What the servers need to know to renew it in time. */
  get held(): HeldIdentity {
    return this.#wantsRenewal ? NONE : (this.#current?.held ?? NONE);
  }

  /** Never rejects, because the servers replace an identity that is lost. */
  async load(): Promise<void> {
    if (this.#file !== undefined)
      this.#current = decode(await readFile(this.#file, 'utf8').catch(() => ''), this.#nodeId);
  }

  /** Asks for a new identity with every heartbeat, until one arrives. */
  requestRenewal(): void {
    this.#wantsRenewal = true;
  }

  replace(jwt: string): void {
    const decoded = decode(jwt, this.#nodeId);
    if (decoded === undefined) {
      this.#logger.warn('servers sent an invalid node identity');
      return;
    }
    this.#current = decoded;
    this.#wantsRenewal = false;
    void this.#saves.request();
  }

  /** Resolves when the identity has been written. */
  flush(): Promise<void> {
    return this.#saves.settled();
  }

  async #save(): Promise<void> {
    if (this.#file === undefined || this.#current === undefined) return;
    try {
      await replaceFile(this.#file, this.#current.jwt);
    } catch (error) {
      this.#logger.warn('failed to store node identity', { file: this.#file, error: errorMessage(error) });
    }
  }
}

/** @returns `undefined` unless the text is an identity of this node */
function decode(jwt: string, nodeId: string): Decoded | undefined {
  const [head = '', payload = ''] = jwt.split('.', 2).map((part) => Buffer.from(part, 'base64url').toString());
  const header = tryDecodeJson(HEADER, head);
  // The API shows all claims, in their own order.
  const claims = tryDecodeJson(JSON_OBJECT, payload);
  if (header === undefined || !v.is(CLAIMS, claims) || claims.nomad_node_id !== nodeId) return undefined;
  return { jwt, claims, held: { keyId: header.kid, issuedAtMs: claims.iat * 1_000, expiresAtMs: claims.exp * 1_000 } };
}
