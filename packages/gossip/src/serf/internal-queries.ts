import type { Member, MemberStatus } from '@steppe/values/internal';
import { errorMessage } from '@steppe/values';
import type { Logger } from '@steppe/runtime';
import type { LocalKeyring, KeyChangeResult } from '../keyring/local-keyring.js';
import { addressOf } from '../memberlist/ip-address.js';
import { decodeKeyRequest, encodeConflictResponse, encodeKeyResponse } from '../wire/serf-codec.js';
import type { KeyResponse } from '../wire/serf-message.js';
import { decodeText } from '../wire/text.js';
import type { IncomingQuery } from './query-handler.js';

/** Names of the queries that members send to each other internally. */
export const INTERNAL_QUERY = {
  ping: '_serf_ping',
  conflict: '_serf_conflict',
  installKey: '_serf_install-key',
  useKey: '_serf_use-key',
  removeKey: '_serf_remove-key',
  listKeys: '_serf_list-keys',
} as const;

/** The same limit as in serf, regardless of the size of the response. */
const LISTED_KEYS_MAX = 40;

/** The number of a status on the wire is its index. */
const STATUS_NUMBERS: readonly MemberStatus[] = ['none', 'alive', 'leaving', 'left', 'failed'];

export interface InternalQueriesDeps {
  readonly name: string;
  readonly member: (name: string) => Member | undefined;
  /** Absent if encryption is off. */
  readonly keyring?: LocalKeyring | undefined;
  readonly logger: Logger;
}

/** Answers internal queries: the state of a name, and changes to the keys. */
export class InternalQueries {
  readonly #deps: InternalQueriesDeps;

  constructor(deps: InternalQueriesDeps) {
    this.#deps = deps;
  }

  handle(query: IncomingQuery): void {
    switch (query.name) {
      case INTERNAL_QUERY.ping:
        // The ack, which has already been sent, is the entire answer.
        break;
      case INTERNAL_QUERY.conflict:
        this.#answerConflict(query);
        break;
      case INTERNAL_QUERY.installKey:
        this.#changeKeys(query, (keyring, key) => keyring.install(key));
        break;
      case INTERNAL_QUERY.useKey:
        this.#changeKeys(query, (keyring, key) => keyring.use(key));
        break;
      case INTERNAL_QUERY.removeKey:
        this.#changeKeys(query, (keyring, key) => keyring.remove(key));
        break;
      case INTERNAL_QUERY.listKeys:
        this.#listKeys(query);
        break;
      default:
        this.#deps.logger.warn('ignoring an unknown internal query', { query: query.name, from: query.from });
    }
  }

  #answerConflict(query: IncomingQuery): void {
    const name = decodeText(query.payload);
    // The member with this name does not vote.
    if (name === this.#deps.name) return;
    const member = this.#deps.member(name);
    const address = member === undefined ? undefined : addressOf(member.address);
    const known =
      member === undefined || address === undefined
        ? undefined
        : {
            name,
            address,
            port: member.port,
            tags: member.tags,
            status: STATUS_NUMBERS.indexOf(member.status),
            protocolMin: member.protocol.min,
            protocolMax: member.protocol.max,
            protocolCurrent: member.protocol.current,
            delegateMin: member.delegate.min,
            delegateMax: member.delegate.max,
            delegateCurrent: member.delegate.current,
          };
    this.#respond(query, encodeConflictResponse(known));
  }

  #changeKeys(query: IncomingQuery, change: (keyring: LocalKeyring, key: Uint8Array) => KeyChangeResult): void {
    const { keyring, logger } = this.#deps;
    const key = decodeKeyRequest(query.payload);
    let message: string;
    if (keyring === undefined) message = 'No keyring to modify (encryption not enabled)';
    else if (key === undefined) message = 'Failed to decode key request';
    else message = applyChange(() => change(keyring, key));
    const result = message === 'done';
    logger[result ? 'info' : 'warn']('key operation', { operation: query.name, from: query.from, outcome: message });
    this.#respond(query, encodeKeyResponse({ ...NO_KEYS, result, message: result ? '' : message }));
  }

  #listKeys(query: IncomingQuery): void {
    const { keyring } = this.#deps;
    if (keyring === undefined) {
      const message = 'Keyring is empty (encryption not enabled)';
      this.#respond(query, encodeKeyResponse({ ...NO_KEYS, result: false, message }));
      return;
    }
    const all = keyring.toBase64();
    const primaryKey = all[0] as string;
    for (let count = Math.min(all.length, LISTED_KEYS_MAX); count >= 0; count -= 1) {
      const message =
        count === all.length ? '' : `Truncated key list response, showing first ${count} of ${all.length} keys`;
      const payload = encodeKeyResponse({ result: true, message, keys: all.slice(0, count), primaryKey });
      if (query.fits(payload)) {
        this.#respond(query, payload);
        return;
      }
    }
  }

  #respond(query: IncomingQuery, payload: Uint8Array): void {
    try {
      query.respond(payload);
    } catch (error) {
      this.#deps.logger.warn('failed to answer an internal query', { query: query.name, error: errorMessage(error) });
    }
  }
}

const NO_KEYS: KeyResponse = { result: false, message: '', keys: [], primaryKey: '' };

function applyChange(change: () => KeyChangeResult): string {
  try {
    return change();
  } catch (error) {
    // The keyring is full or its file could not be written, so nothing has changed.
    return errorMessage(error);
  }
}
