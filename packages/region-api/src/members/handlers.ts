import type { Membership } from '@steppe/gossip';
import { empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { whenReady } from '@steppe/http/internal';
import type { Logger } from '@steppe/runtime';
import { JsonSnapshot } from '@steppe/values';
import type { HandlersOf } from '../resource.js';
import type { ClusterView, MembersView } from '../shared/cluster-view.js';
import { readOptions } from '../shared/read-options.js';
import { KEY_BODY, KEY_CHANGES, type MEMBERS_API } from './contract.js';
import { memberError } from './errors.js';
import { encodeGossip, encodeKeyring, encodeMembers } from './schemas.js';

const ANONYMOUS_JOIN = 'anonymous server join is deprecated and will be removed in a future version of Nomad';

interface MemberHandlersDeps {
  readonly view: ClusterView;
  readonly membership: Membership;
  readonly logger: Logger;
}

export class MemberHandlers implements HandlersOf<typeof MEMBERS_API> {
  readonly #deps: MemberHandlersDeps;
  /** Encoded again only when the pool changes. */
  readonly #encoded = new WeakMap<MembersView, JsonSnapshot>();

  constructor(deps: MemberHandlersDeps) {
    this.#deps = deps;
  }

  list(request: ApiRequest): Reply | Promise<Reply> {
    return whenReady(this.#deps.view.members(readOptions(request)), (view) => json(this.#encode(view)));
  }

  async join(request: ApiRequest<{ readonly addresses: readonly string[] }>): Promise<Reply> {
    const mayWrite = await request.allows('AgentWrite');
    if (!mayWrite) this.#deps.logger.warn(ANONYMOUS_JOIN);
    const { joined, errors } = await this.#deps.membership.join(request.parameters.addresses, {
      signal: request.signal,
    });
    return json({
      error: joined > 0 ? '' : errors.join('\n'),
      num_joined: joined,
      warning: mayWrite ? '' : ANONYMOUS_JOIN,
    });
  }

  async forceLeave({
    parameters: { node, prune },
  }: ApiRequest<{ readonly node: string; readonly prune: boolean }>): Promise<Reply> {
    await this.#deps.membership.forceLeave(this.#memberName(node), { prune });
    return empty();
  }

  gossip({ parameters }: ApiRequest<{ readonly node: string }>): Reply {
    const node = this.#memberName(parameters.node);
    const pool = this.#deps.membership;
    const members = pool.members().filter(({ name }) => node === '' || name === node);
    return json(
      encodeGossip({
        healthScore: Number(pool.stats()['health_score']),
        members: members.map(({ name, status }) => ({
          name,
          status,
          rttMs: pool.rttMs(name),
          suspicions: pool.suspicions(name),
        })),
      }),
    );
  }

  async keyring(request: ApiRequest<{ readonly operation: string }>): Promise<Reply> {
    const keyring = this.#deps.membership.keyring();
    const { operation } = request.parameters;
    if (operation === 'list') return json(encodeKeyring(await keyring.list()));
    if (!isChange(operation)) throw memberError('KEYRING_OPERATION_UNKNOWN');
    return json(encodeKeyring(await keyring[operation](await KEY_BODY.read(request))));
  }

  /** Adds the region of this server to a name that lacks it. */
  #memberName(given: string): string {
    const { membership } = this.#deps;
    const names = new Set(membership.members().map(({ name }) => name));
    const full = `${given}.${membership.local().tags['region']}`;
    return !names.has(given) && names.has(full) ? full : given;
  }

  #encode(view: MembersView): JsonSnapshot {
    const known = this.#encoded.get(view);
    if (known !== undefined) return known;
    const snapshot = new JsonSnapshot(encodeMembers(view));
    this.#encoded.set(view, snapshot);
    return snapshot;
  }
}

const isChange = (operation: string): operation is (typeof KEY_CHANGES)[number] =>
  KEY_CHANGES.some((change) => change === operation);
