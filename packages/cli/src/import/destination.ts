import { UnexpectedResponse, type ApiClient, type ImportRequest, type ImportResult } from '@steppe/api';
import { isRefusal } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import type { Connection } from './connections.js';

/** Receives the objects of an import, or of its dry run. */
export interface Destination {
  /** @returns one result for each object */
  write(kind: ImportRequest['Kind'], objects: readonly unknown[]): Promise<readonly ImportResult[]>;
  readImportedKeys(kind: ImportRequest['Kind']): Promise<readonly string[]>;
  /** Default: it has. */
  hasAcls?(): Promise<boolean>;
}

const TIMEOUT_MS = 300_000;

export const refusal = (Reason: string): ImportResult => ({ Key: '', Outcome: 'refused', Reason, Omissions: [] });

export function steppeDestination({ address, client }: Connection, overwrite: boolean): Destination {
  const send = <T>(request: (signal: AbortSignal) => Promise<T>): Promise<T> =>
    withErrorPrefix(`Error writing to Steppe at ${address}: `, () =>
      withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, request),
    );
  return {
    write: (kind, objects) =>
      send((signal) => {
        const body = { Kind: kind, Overwrite: overwrite, Objects: [...objects] };
        return client.put('/v1/operator/import', {}, body, { signal }).catch((error: unknown) => {
          if (!(error instanceof UnexpectedResponse && error.code === 'BODY_TOO_LARGE')) throw error;
          return objects.map(() => refusal(error.body));
        });
      }),
    readImportedKeys: (kind) => send((signal) => fetchImportedKeys(client, kind, signal)),
    hasAcls: () =>
      send((signal) =>
        client.get('/v1/acl/policies', {}, { signal }).then(
          () => true,
          (error: unknown) => !isRefusal(error, 'ACL_DISABLED'),
        ),
      ),
  };
}

export const fetchImportedKeys = (
  client: ApiClient,
  kind: ImportRequest['Kind'],
  signal?: AbortSignal,
): Promise<readonly string[]> => client.get('/v1/operator/import', { kind }, { signal });
