import { readBody } from '@steppe/runtime/http/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import {
  accountPath,
  authorityOf,
  issuerStorage,
  parseAcmeAccount,
  parseAcmeStorage,
  SHARED_STORAGE,
  storeAccount,
  storeCertificate,
  type IngressSettings,
} from '#ingress-job';
import { execIn } from '#workstation';
import type { Session } from '../events.js';
import { PROXY_TASK } from './ingress-job.js';

const MAX_STORAGE_BYTES = 64 * 2 ** 20;

/**
 * Copies the ACME account and the certificates from the file of an earlier Traefik into variables. The controller reads
 * that file itself, but cannot do so from another node, or if a container has written it as root.
 * @param id - the allocation that has the file
 */
export async function takeOverStorage(
  { client, report }: Session,
  id: string,
  { server, controller }: IngressSettings,
): Promise<void> {
  const authority = authorityOf(server);
  try {
    const file = controller === undefined ? SHARED_STORAGE : issuerStorage(authority, id);
    const output = execIn({ client, report: () => undefined }, { id, task: PROXY_TASK, words: ['cat', file] });
    const text = String(await readBody(output, MAX_STORAGE_BYTES));
    const key = parseAcmeAccount(text, server, controller === undefined ? undefined : authority);
    if (key !== undefined) await storeAccount(client, accountPath(authority), key);
    // A controller has stored the certificates already.
    if (controller === undefined)
      for (const each of parseAcmeStorage(text, server) ?? []) await storeCertificate(client, each);
  } catch (error) {
    const loss =
      controller === undefined
        ? 'order its certificates again, because they could not be copied'
        : 'register another ACME account, because the present one could not be copied';
    const message = `the ingress may have to ${loss}: ${oneLine(errorMessage(error))}`;
    report({ type: 'warning', message });
  }
}
