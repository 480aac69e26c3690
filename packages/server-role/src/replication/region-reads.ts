import type { ApiRelay } from '@steppe/agent-core/internal';
import { decodeJson } from '@steppe/domain/decoding/internal';
import { apiError, type TargetResolver } from '@steppe/http';
import type { RegionRead, RegionSource } from '@steppe/region/internal';
import { ACL_ERRORS } from '@steppe/region-api/internal';
import type { Random } from '@steppe/runtime';
import type { Secret } from '@steppe/values';
import * as v from 'valibot';

export interface RegionReadsOptions {
  readonly region: string;
  /** Sent to the other region. */
  readonly token: () => Secret;
}

export interface RegionReadsDeps {
  readonly targets: Pick<TargetResolver, 'resolve'>;
  readonly relay: Pick<ApiRelay, 'forward'>;
  readonly random: Random;
}

/** Far above the size of any token list. */
const MAX_REPLY_BYTES = 256 * 1_024 * 1_024;
const MANAGEMENT_TOKEN = v.object({ Type: v.literal('management') });

/** Reads from the API of another region on behalf of this agent. */
export class RegionReads implements RegionSource {
  readonly #options: RegionReadsOptions;
  readonly #deps: RegionReadsDeps;

  constructor(options: RegionReadsOptions, deps: RegionReadsDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * @param path - includes the query.
   * @throws REGION_UNKNOWN, what the relay throws, and an `Error` with the other region's text
   */
  async get(path: string, signal: AbortSignal): Promise<RegionRead> {
    const { status, text, index } = await this.#request(path, signal);
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return { value: parse(path, text), index };
  }

  /**
   * Requires read access to everything in the other region: a management token, or disabled ACLs.
   * @throws an `Error` otherwise
   */
  async demandManagement(signal: AbortSignal): Promise<void> {
    const path = '/v1/acl/token/self';
    const { status, text } = await this.#request(path, signal);
    const { status: disabled, text: disabledText } = ACL_ERRORS.ACL_DISABLED;
    if (status === disabled && text === disabledText) return;
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    // Errors must not quote the reply, because it contains the secret.
    if (!v.is(MANAGEMENT_TOKEN, parse(path, text))) {
      throw new Error(
        `acl.replication_token: not a management token of region ${JSON.stringify(this.#options.region)}`,
      );
    }
  }

  async #request(path: string, signal: AbortSignal): Promise<{ status: number; text: string; index: number }> {
    const { region, token } = this.#options;
    const { targets, relay, random } = this.#deps;
    const destination = await targets.resolve({ serverId: '', nodeId: '', region, unnamed: 'leader' });
    // The request would go to this agent itself.
    if (destination.kind === 'here') throw apiError('REGION_UNKNOWN');
    const url = `${path}${path.includes('?') ? '&' : '?'}region=${encodeURIComponent(region)}`;
    const reply = await relay.forward(
      {
        id: random.uuid(),
        method: 'GET',
        url,
        token: token(),
        header: () => '',
        hops: 0,
        signal,
        body: async () => Buffer.alloc(0),
        bodyStream: () => empty(),
      },
      destination,
    );
    if (reply.kind !== 'chunks' && reply.kind !== 'bytes') throw new Error(`${path}: unexpected response`);
    return {
      status: reply.status,
      text: reply.kind === 'bytes' ? Buffer.from(reply.body).toString('utf8') : await collect(reply.body),
      index: Number(reply.headers['X-Nomad-Index'] ?? 0),
    };
  }
}

const parse = (path: string, text: string): unknown =>
  decodeJson(v.unknown(), text, { subject: `${path}: the response` });

async function* empty(): AsyncGenerator<Uint8Array> {
  // Yields nothing.
}

async function collect(body: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.length;
    if (size > MAX_REPLY_BYTES) throw new Error(`the response exceeds ${MAX_REPLY_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}
