import { decodeValue } from '@steppe/domain/decoding/internal';
import type * as v from 'valibot';
import type { ConsulClient } from './consul-client.js';

/** Reads and decodes a response. Errors do not quote it. */
export async function readConsul<T>(
  client: Pick<ConsulClient, 'read'>,
  path: string,
  schema: v.GenericSchema<unknown, T>,
): Promise<T> {
  return decodeValue(schema, await client.read(path), { subject: `Consul's response to GET ${path}` });
}

/** The HTTP status that an error of the client names; empty if it names none. A new status is a new problem. */
export const statusIn = (error: string): string => / with status (\d+):/.exec(error)?.[1] ?? '';
