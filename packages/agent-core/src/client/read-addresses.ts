import type { AllocLink } from '@steppe/client';
import type { RpcClient } from '@steppe/rpc';
import { ADDRESSES_WAIT_MS, NodeGetAddresses, type AddressesQuery } from '../rpc/address-methods.js';

const GRACE_MS = 10_000;

/** Asks a server for the addresses of the region's machines, on behalf of one firewall table of a node. */
export const addressReader =
  (rpc: RpcClient, table: AddressesQuery['table']): NonNullable<AllocLink['addresses']> =>
  (server, { id, secret }, version, { signal }) => {
    // A query without a version is answered at once, with the whole list.
    const timeoutMs = (version === '' ? 0 : ADDRESSES_WAIT_MS) + GRACE_MS;
    const query = { nodeId: id, secretId: secret.reveal(), version, table };
    return rpc.call(server, NodeGetAddresses, query, { signal, timeoutMs });
  };
