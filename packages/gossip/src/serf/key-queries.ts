import type { Logger } from '@steppe/runtime';
import type { Secret } from '@steppe/values';
import type { Member } from '@steppe/values/internal';
import { gossipError, type GossipError } from '../errors.js';
import type { KeyringReply } from '../keyring/key-operations.js';
import type { LocalKeyring } from '../keyring/local-keyring.js';
import { decodeKeyResponse, encodeKeyRequest } from '../wire/serf-codec.js';
import type { KeyResponse } from '../wire/serf-message.js';
import { INTERNAL_QUERY } from './internal-queries.js';
import type { QueryOptions } from './queries.js';
import type { Query } from './query-collector.js';

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/** The pool's response to a key operation, with the failures of members. */
export interface PoolKeyReply extends KeyringReply {
  readonly numResponses: number;
  /** Number of members that reported a failure or sent an invalid response. */
  readonly numErrors: number;
  /** KEYRING_OPERATION_FAILED unless every member reported success. */
  readonly failure?: GossipError;
}

export interface KeyOperationOptions {
  /** Number of other members that relay each response. Default: 0. */
  readonly relayFactor?: number;
}

/** Phases of a rotation, in order. */
export const ROTATION_PHASES = ['install', 'verify-installed', 'use', 'verify-used', 'remove'] as const;

export type RotationPhase = (typeof ROTATION_PHASES)[number];

export interface RotationOptions extends KeyOperationOptions {
  /** Called at the start of each phase. */
  readonly onPhase?: (phase: RotationPhase) => void;
}

export interface KeyQueriesDeps {
  readonly ask: (name: string, payload: Uint8Array, options: QueryOptions) => Query;
  readonly members: () => readonly Member[];
  /** This member's own keys; absent if encryption is off. */
  readonly keyring?: LocalKeyring | undefined;
  readonly logger: Logger;
}

/** Attempts per phase, because lost queries are not repeated otherwise. */
const ATTEMPTS = 3;

const NO_KEY = new Uint8Array();

interface Answers {
  readonly byMember: ReadonlyMap<string, KeyResponse>;
  readonly reply: PoolKeyReply;
}

/**
 * Lists and changes the encryption keys of all members by sending them queries. Keys are base64 of 16, 24 or 32 bytes;
 * others are rejected with KEYRING_KEY_INVALID. The reply contains the reports of the members, including failures.
 */
export class KeyQueries {
  readonly #deps: KeyQueriesDeps;

  constructor(deps: KeyQueriesDeps) {
    this.#deps = deps;
  }

  async list(options: KeyOperationOptions = {}): Promise<PoolKeyReply> {
    return (await this.#ask(INTERNAL_QUERY.listKeys, NO_KEY, options)).reply;
  }

  /** Installs a key on all members, so that they can read what is encrypted with it. */
  async install(key: Secret, options: KeyOperationOptions = {}): Promise<PoolKeyReply> {
    return (await this.#ask(INTERNAL_QUERY.installKey, bytesOf(key), options)).reply;
  }

  /** Makes all members encrypt with an installed key. */
  async use(key: Secret, options: KeyOperationOptions = {}): Promise<PoolKeyReply> {
    return (await this.#ask(INTERNAL_QUERY.useKey, bytesOf(key), options)).reply;
  }

  /** Removes a key that is not the primary key from all members. */
  async remove(key: Secret, options: KeyOperationOptions = {}): Promise<PoolKeyReply> {
    return (await this.#ask(INTERNAL_QUERY.removeKey, bytesOf(key), options)).reply;
  }

  /**
   * Replaces the primary key: installs `key` on every member, verifies that all of them list it, makes it primary,
   * verifies that, and removes all other keys. A phase only starts if every member, including failed ones, has
   * completed the previous one, because a member without the key could not read the others' messages when it returns.
   * Force such members to leave first. An interrupted rotation can be repeated with the same key.
   * @throws KEYRING_KEY_INVALID, KEYRING_OPERATION_FAILED, KEY_ROTATION_STOPPED
   */
  async rotate(key: Secret, options: RotationOptions = {}): Promise<void> {
    const { logger } = this.#deps;
    const raw = bytesOf(key);
    const wanted = Buffer.from(raw).toString('base64');
    const begin = (phase: RotationPhase): void => {
      logger.info('rotating the encryption key', { phase });
      options.onPhase?.(phase);
    };
    const change = async (query: string, bytes: Uint8Array): Promise<void> => {
      const { reply } = await this.#repeat(query, bytes, options, ({ reply: { failure } }) => failure === undefined);
      if (reply.failure !== undefined) throw reply.failure;
    };
    const verify = async (phase: RotationPhase, has: (answer: KeyResponse) => boolean): Promise<PoolKeyReply> => {
      const missing = ({ byMember }: Answers): string[] => this.#membersWithout(byMember, has);
      const answers = await this.#repeat(
        INTERNAL_QUERY.listKeys,
        NO_KEY,
        options,
        (latest) => missing(latest).length === 0,
      );
      this.#stopUnlessEmpty(phase, missing(answers));
      return answers.reply;
    };

    begin('install');
    this.#stopUnlessEmpty('install', this.#failedMembers());
    await change(INTERNAL_QUERY.installKey, raw);
    begin('verify-installed');
    await verify('verify-installed', ({ keys }) => keys.includes(wanted));
    begin('use');
    await change(INTERNAL_QUERY.useKey, raw);
    begin('verify-used');
    const { keys } = await verify('verify-used', ({ primaryKey }) => primaryKey === wanted);
    begin('remove');
    for (const other of keys.keys()) {
      if (other !== wanted) await change(INTERNAL_QUERY.removeKey, Buffer.from(other, 'base64'));
    }
  }

  async #repeat(
    query: string,
    key: Uint8Array,
    options: KeyOperationOptions,
    isEnough: (answers: Answers) => boolean,
  ): Promise<Answers> {
    let answers = await this.#ask(query, key, options);
    for (let attempt = 1; attempt < ATTEMPTS && !isEnough(answers); attempt += 1) {
      answers = await this.#ask(query, key, options);
    }
    return answers;
  }

  async #ask(name: string, key: Uint8Array, { relayFactor = 0 }: KeyOperationOptions): Promise<Answers> {
    // Differs from serf, which sends the query anyway and so reveals the key to eavesdroppers.
    if (this.#deps.keyring === undefined) return this.#refuse();
    const query = this.#deps.ask(name, encodeKeyRequest(key), { relayFactor });
    const { responses } = await query.done;
    const byMember = new Map<string, KeyResponse>();
    const messages = new Map<string, string>();
    const keys = new Map<string, number>();
    const primaryKeys = new Map<string, number>();
    let numErrors = 0;
    for (const [member, payload] of responses) {
      const answer = decodeKeyResponse(payload);
      if (answer !== undefined) byMember.set(member, answer);
      const message = answer?.message ?? 'Failed to decode key response';
      if (message !== '') messages.set(member, message);
      if (answer?.result !== true) {
        numErrors += 1;
        continue;
      }
      for (const listed of answer.keys) keys.set(listed, (keys.get(listed) ?? 0) + 1);
      const { primaryKey } = answer;
      if (primaryKey !== '') primaryKeys.set(primaryKey, (primaryKeys.get(primaryKey) ?? 0) + 1);
    }
    const { numNodes } = query;
    const numResponses = responses.size;
    const counts = { numNodes, numResponses, numErrors };
    return { byMember, reply: { keys, primaryKeys, messages, ...counts, ...failureOf(counts) } };
  }

  #refuse(): Answers {
    const numNodes = this.#deps.members().filter(({ status }) => status === 'alive' || status === 'leaving').length;
    const none = new Map<string, never>();
    const counts = { numNodes, numResponses: numNodes, numErrors: numNodes };
    this.#deps.logger.warn('refusing the key operation: encryption is not enabled');
    return {
      byMember: none,
      reply: { keys: none, primaryKeys: none, messages: none, ...counts, ...failureOf(counts) },
    };
  }

  /** Members that would be cut off, including those that are down. */
  #membersWithout(answers: ReadonlyMap<string, KeyResponse>, has: (answer: KeyResponse) => boolean): string[] {
    return this.#deps
      .members()
      .filter(({ name, status }) => {
        if (status === 'left') return false;
        const answer = answers.get(name);
        return answer === undefined || !has(answer);
      })
      .map(({ name }) => name);
  }

  #failedMembers(): string[] {
    return this.#deps
      .members()
      .filter(({ status }) => status === 'failed')
      .map(({ name }) => name);
  }

  #stopUnlessEmpty(phase: RotationPhase, missing: readonly string[]): void {
    if (missing.length === 0) return;
    throw gossipError(
      { code: 'KEY_ROTATION_STOPPED', phase, missing },
      `key rotation stopped in phase ${phase}: ${missing.join(', ')} would be cut off`,
    );
  }
}

/** @throws KEYRING_KEY_INVALID */
export function bytesOf(key: Secret): Buffer {
  const text = key.reveal();
  if (!BASE64.test(text)) throw gossipError({ code: 'KEYRING_KEY_INVALID' }, 'illegal base64 data in the key');
  return Buffer.from(text, 'base64');
}

function failureOf({
  numNodes,
  numResponses,
  numErrors,
}: Pick<PoolKeyReply, 'numNodes' | 'numResponses' | 'numErrors'>): { readonly failure?: GossipError } {
  if (numErrors === 0 && numResponses === numNodes) return {};
  const missing = numErrors === 0 ? numNodes - numResponses : numErrors;
  const message =
    numErrors === 0
      ? `${numResponses}/${numNodes} nodes reported success`
      : `${numErrors}/${numNodes} nodes reported failure`;
  return { failure: gossipError({ code: 'KEYRING_OPERATION_FAILED', failed: missing, total: numNodes }, message) };
}
