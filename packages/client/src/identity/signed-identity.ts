import { errorMessage } from '@steppe/domain';
import type { HeldIdentity } from '@steppe/domain/internal';
import type { Logger } from '@steppe/runtime';
import { CoalescingRunner, replaceFile } from '@steppe/runtime/internal';
import { readFile } from 'node:fs/promises';

export type IdentityClaims = Readonly<Record<string, unknown>>;

interface Decoded {
  readonly jwt: string;
  readonly claims: IdentityClaims;
  readonly held: HeldIdentity;
}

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
  try {
    const [header, claims] = jwt.split('.', 2).map(parsePart);
    const { kid: keyId } = header ?? {};
    const { iat, exp, nomad_node_id: id } = claims ?? {};
    if (claims === undefined || id !== nodeId || typeof keyId !== 'string' || !isTime(iat) || !isTime(exp))
      return undefined;
    return { jwt, claims, held: { keyId, issuedAtMs: iat * 1_000, expiresAtMs: exp * 1_000 } };
  } catch {
    // Not JSON.
    return undefined;
  }
}

const parsePart = (part: string): IdentityClaims =>
  Object(JSON.parse(Buffer.from(part, 'base64url').toString())) as IdentityClaims;

const isTime = (value: unknown): value is number =>
  typeof value === 'number' && value >= 0 && Number.isSafeInteger(value * 1_000);
