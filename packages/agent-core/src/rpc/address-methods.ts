import type { AddressChanges } from '@steppe/domain/internal';
import { name, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';
import { nodeRequest } from './node-request.js';

/** How long a server holds the query if nothing changes. */
export const ADDRESSES_WAIT_MS = 300_000;

const schema = nodeRequest({
  /** The version in the last reply, or empty in the first query. */
  version: name,
  /** The firewall table that the query is for. A node runs one query for each of its tables. */
  table: v.picklist(['private', 'closed']),
});
export type AddressesQuery = Infer<typeof schema>;

/** A blocking query for the addresses of the region's machines. Any server answers it. */
export const NodeGetAddresses = defineRpcMethod<AddressesQuery, AddressChanges>('Node.GetAddresses', {
  callers: ['server', 'client'],
  schema,
});
