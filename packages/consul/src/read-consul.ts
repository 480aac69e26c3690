import type { ConsulClient } from '@steppe/services/internal';
import * as v from 'valibot';

/** Reads and decodes a response. Errors do not quote it. */
export async function readConsul<T>(
  client: Pick<ConsulClient, 'read'>,
  path: string,
  schema: v.GenericSchema<unknown, T>,
): Promise<T> {
  const result = v.safeParse(schema, await client.read(path), { abortEarly: true });
  if (result.success) return result.output;
  const [issue] = result.issues;
  const place = v.getDotPath(issue)?.slice(0, 200) ?? 'the body';
  throw new Error(`Consul's response to GET ${path} is malformed: ${place} must be ${issue.expected ?? 'valid'}`);
}

/** The HTTP status that an error of the client names; empty if it names none. A new status is a new problem. */
export const statusIn = (error: string): string => / with status (\d+):/.exec(error)?.[1] ?? '';
