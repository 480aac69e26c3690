import type { Node } from '@steppe/domain';
import { claimsConflict, isSingleNodeMode, isTerminalAllocation } from '@steppe/domain/internal';
import type { CsiClaim, CsiNodePlugin } from '@steppe/domain/csi/internal';
import type { CsiPlacement, CsiUser, SchedulingState } from '../state/scheduling-state.js';

/** Why an allocation cannot claim a volume on a node. */
export type CsiObstacle = { readonly claim: CsiClaim } & (
  | { readonly kind: 'no volume' }
  | { readonly kind: 'deleting' | 'no plugin' | 'unhealthy' | 'topology' | 'limit'; readonly volume: CsiPlacement }
  | { readonly kind: 'writer' | 'other node' | 'mode'; readonly rival: CsiUser }
);

interface Conflict {
  readonly kind: Extract<CsiObstacle, { rival: unknown }>['kind'];
  readonly applies: (a: CsiClaim, b: CsiClaim) => boolean;
  /** Whether it concerns only the users on the same node, or only the others; by default, all. */
  readonly isHere?: boolean;
}

const CONFLICTS: readonly Conflict[] = [
  { kind: 'writer', applies: (a, b) => claimsConflict(a, b, true) },
  { kind: 'other node', isHere: false, applies: (a, b) => claimsConflict(a, b, false) },
  // A volume is attached to a node in one mode.
  {
    kind: 'mode',
    isHere: true,
    applies: (a, b) =>
      a.attachmentMode !== b.attachmentMode || isSingleNodeMode(a.accessMode) !== isSingleNodeMode(b.accessMode),
  },
];

/** The users of a volume, by how they access it. A thousand that share a volume then cost one comparison. */
type UsersByAccess = Map<string, { readonly access: CsiClaim; readonly users: CsiUser[] }>;

/**
 * The claims on the CSI volumes of a namespace, with a plan applied. An allocation that is stopping has none, because
 * its successor waits for it before mounting.
 */
export class ClaimLedger {
  readonly #state: SchedulingState;
  readonly #namespace: string;
  readonly #stoppedIds: ReadonlySet<string>;
  readonly #byVolume = new Map<string, UsersByAccess>();
  readonly #addedByNode = new Map<string, readonly CsiUser[]>();

  /** @param stoppedIds - the allocations that the plan stops; may change later */
  constructor(state: SchedulingState, namespace: string, stoppedIds: ReadonlySet<string>) {
    this.#state = state;
    this.#namespace = namespace;
    this.#stoppedIds = stoppedIds;
  }

  /** Records the claims of a new allocation. */
  add(user: CsiUser): void {
    for (const claim of user.csiClaims ?? []) addUser(this.#usersOf(claim.volumeId), claim, user);
    this.#addedByNode.set(user.nodeId, [...(this.#addedByNode.get(user.nodeId) ?? []), user]);
  }

  /** What keeps a new allocation with these claims from a node. */
  obstacle(node: Node, claims: readonly CsiClaim[]): CsiObstacle | undefined {
    for (const claim of claims) {
      const volume = this.#state.csi.volume(this.#namespace, claim.volumeId);
      if (volume === undefined) return { kind: 'no volume', claim };
      const kind = volume.isDeleting ? 'deleting' : this.#pluginObstacle(node, volume, claims);
      const obstacle = kind === undefined ? this.#conflict(node, claim) : { kind, claim, volume };
      if (obstacle !== undefined) return obstacle;
    }
    return undefined;
  }

  #pluginObstacle(
    node: Node,
    { pluginId, topologies }: CsiPlacement,
    claims: readonly CsiClaim[],
  ): Extract<CsiObstacle, { volume: unknown }>['kind'] | undefined {
    const plugin = nodePlugin(node, pluginId);
    if (plugin === undefined) return 'no plugin';
    if (!plugin.healthy) return 'unhealthy';
    const isWithin = (segments: Readonly<Record<string, string>>): boolean =>
      Object.entries(segments).every(([key, value]) => plugin.topology[key] === value);
    if (topologies.length > 0 && !topologies.some(isWithin)) return 'topology';
    if (plugin.maxVolumes === 0) return undefined;
    const all = [...this.#state.allocationsOfNode(node.id), ...(this.#addedByNode.get(node.id) ?? [])];
    const users = all.filter((each) => each.csiClaims !== undefined && this.#isLive(each));
    const after = this.#countVolumes(pluginId, [...users, { namespace: this.#namespace, csiClaims: claims }]);
    return after > plugin.maxVolumes && after > this.#countVolumes(pluginId, users) ? 'limit' : undefined;
  }

  #countVolumes(pluginId: string, users: readonly Pick<CsiUser, 'namespace' | 'csiClaims'>[]): number {
    const keys = users.flatMap(({ namespace, csiClaims = [] }) =>
      csiClaims
        .filter(({ volumeId }) => this.#state.csi.volume(namespace, volumeId)?.pluginId === pluginId)
        .map(({ volumeId }) => `${namespace}/${volumeId}`),
    );
    return new Set(keys).size;
  }

  #conflict(node: Node, claim: CsiClaim): CsiObstacle | undefined {
    const all = [...this.#usersOf(claim.volumeId).values()];
    for (const { kind, applies, isHere } of CONFLICTS) {
      const isRival = (user: CsiUser): boolean =>
        (isHere === undefined || isHere === (user.nodeId === node.id)) && this.#isLive(user);
      for (const { access, users } of all) {
        const rival = applies(claim, access) ? users.find(isRival) : undefined;
        if (rival !== undefined) return { kind, claim, rival };
      }
    }
    return undefined;
  }

  #isLive(user: CsiUser): boolean {
    return !isTerminalAllocation(user) && !this.#stoppedIds.has(user.id);
  }

  #usersOf(volumeId: string): UsersByAccess {
    let users = this.#byVolume.get(volumeId);
    if (users !== undefined) return users;
    this.#byVolume.set(volumeId, (users = new Map()));
    for (const user of this.#state.csi.users(this.#namespace, volumeId)) {
      for (const claim of user.csiClaims ?? []) if (claim.volumeId === volumeId) addUser(users, claim, user);
    }
    return users;
  }
}

export const nodePlugin = ({ csiNodePlugins = {} }: Node, pluginId: string): CsiNodePlugin | undefined =>
  Object.hasOwn(csiNodePlugins, pluginId) ? csiNodePlugins[pluginId] : undefined;

function addUser(byAccess: UsersByAccess, access: CsiClaim, user: CsiUser): void {
  const key = `${access.readOnly} ${access.accessMode} ${access.attachmentMode}`;
  const known = byAccess.get(key);
  if (known === undefined) byAccess.set(key, { access, users: [user] });
  else known.users.push(user);
}
