/** The addresses on a node's interfaces, separated by commas, without those of bridges and links. */
export const ADDRESSES_ATTRIBUTE = 'unique.network.addresses';
/** Nodes are not trusted, and every address costs memory in the kernels of all others. */
export const MAX_NODE_ADDRESSES = 32;

/** Brings a node's copy of the addresses of the region's machines up to date. */
export interface AddressChanges {
  /** Opaque. The node's next query has it, and thereby confirms that these changes are in force. */
  readonly version: string;
  /** Whether `added` is the whole list. */
  readonly isWhole: boolean;
  readonly added: readonly string[];
  readonly removed: readonly string[];
  /** All namespaces that the ingress serves. Servers of 0.6.0 leave them out. */
  readonly served?: readonly string[];
}
