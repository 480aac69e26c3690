import { bootstrapToken } from '@steppe/acl';
import { newAclId, parseResetIndex } from '@steppe/acl/internal';
import type { AclToken } from '@steppe/domain';
import { isSameDigest, secretDigest } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { JOBS, type Indexed, type StateStore } from '@steppe/state';
import { ACL_BOOTSTRAP, ACL_BOOTSTRAP_KEY, ACL_TOKENS, VARIABLES } from '@steppe/state/internal';
import { decodeAsciiText, SteppeError, type Secret } from '@steppe/values';
import { existsSync, readFileSync } from 'node:fs';
import { regionError } from '../errors.js';
import { nowNs } from './acl-clock.js';
import { isSecretTaken } from './acl-tokens.js';
import { expectsBootstrap, lostStateText } from './bootstrap-files.js';

export interface AclBootstrapOptions {
  /** `acl-bootstrap-reset` in the server's data directory; `undefined` if the server keeps no data. */
  readonly resetFile: string | undefined;
  /** If this file exists, the first bootstrap needs the secret whose SHA-256 digest it has. */
  readonly digestFile?: string | undefined;
  /** If only this file exists, a state without a bootstrap has lost it, and gets no other. */
  readonly recordFile?: string | undefined;
  /** Has the same effect, for a server that `steppe init` has bootstrapped. */
  readonly isFromInit?: boolean | undefined;
}

export interface AclBootstrapDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Far longer than any index in a reset file. */
const MAX_RESET_FILE_BYTES = 4_096;
const RESERVED = 'ACL bootstrap is reserved for "steppe init": repeat that command on the server';
const IN_USE = 'this region has jobs or variables, so run "steppe acl bootstrap" on the machine of a server';

/**
 * Creates the first management token. Creates another one if a reset file proves access to the leader's file system.
 */
export class AclBootstrap {
  readonly #options: AclBootstrapOptions;
  readonly #deps: AclBootstrapDeps;

  constructor(options: AclBootstrapOptions, deps: AclBootstrapDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * @param secret - the secret that the operator chose
   * @param isUntrusted - whether the caller may be anybody. Such a caller can bootstrap only a region that is not in
   *   use yet
   * @throws ACL_REQUEST_INVALID, and what a transaction throws
   */
  async run(secret: Secret | undefined, isUntrusted = false): Promise<Indexed<AclToken>> {
    const { state, clock, logger } = this.#deps;
    const resetIndex = this.#resetIndex();
    const refusal = this.#refusalOfFirst(secret);
    const { index, value: accessorId } = await state.transact((tx) => {
      const doneAtIndex = tx.get(ACL_BOOTSTRAP, ACL_BOOTSTRAP_KEY)?.modifyIndex;
      if (doneAtIndex === undefined && refusal !== undefined)
        throw new SteppeError({ code: 'ACL_REQUEST_INVALID' }, refusal);
      if (doneAtIndex === undefined && isUntrusted && tx.rows(JOBS).length + tx.rows(VARIABLES).length > 0)
        throw new SteppeError({ code: 'ACL_REQUEST_INVALID' }, IN_USE);
      const token = bootstrapToken(
        { doneAtIndex, resetIndex, secret },
        { nowNs: nowNs(clock), newId: newAclId, isSecretTaken: (wanted) => isSecretTaken(tx, wanted) },
      );
      tx.put(ACL_TOKENS, token);
      tx.put(ACL_BOOTSTRAP, { accessorId: token.accessorId });
      return token.accessorId;
    });
    logger.info('ACL system bootstrapped', { accessor_id: accessorId });
    const value = state.snapshot().get(ACL_TOKENS, accessorId);
    if (value === undefined) throw regionError('ACL_TOKENS_UNKNOWN', accessorId);
    return { index, value };
  }

  #refusalOfFirst(secret: Secret | undefined): string | undefined {
    const { digestFile = '', isFromInit } = this.#options;
    if (expectsBootstrap(this.#options)) return `ACL bootstrap is closed, because ${lostStateText(isFromInit)}`;
    if (!existsSync(digestFile)) return undefined;
    const digest = readFileSync(digestFile, 'utf8').trim();
    return secret !== undefined && isSameDigest(digest, secretDigest(secret)) ? undefined : RESERVED;
  }

  #resetIndex(): number {
    const { resetFile } = this.#options;
    if (resetFile === undefined) return 0;
    try {
      return parseResetIndex(decodeAsciiText(readFileSync(resetFile).subarray(0, MAX_RESET_FILE_BYTES)));
    } catch {
      // Normally the file does not exist.
      return 0;
    }
  }
}
