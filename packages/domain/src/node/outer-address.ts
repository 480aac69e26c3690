/** The attribute with the IP address at which hosts outside a node's network reach it, if it has one. */
export const OUTER_ADDRESS_ATTRIBUTE = 'unique.network.outer-address';

/** The gossip tag with the same for a server. The ports are those of its inner address. */
export const OUTER_ADDRESS_TAG = 'outer_addr';
