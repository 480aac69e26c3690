import { renameDurablySync } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { bootstrapAcls } from '../cluster/administration.js';
import { callAgent, printable, type AgentReply } from '../cluster/agent-api.js';
import { callPatiently } from '../cluster/enroll.js';
import { failure } from '../errors.js';
import { isPresent, rewriteFile } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { ownApi, type Installation } from '../steps/installation.js';
import type { Backup } from './backup.js';

const RESTORE_TIMEOUT_MS = 30 * 60_000;

/** Restores the state into the running, new server, unless an earlier run has done that. @throws SETUP_FAILED */
export async function restoreBackup(server: Installation, backup: Backup, host: SetupHost): Promise<void> {
  const { layout } = server;
  if (!isPresent(layout.pendingRestore)) return;
  const [api, { clock }, { token, keys, createdMs }] = [ownApi(server), host, backup];
  if ((await callPatiently(api, '/v1/acl/token/self', { token, clock })).status !== 200) {
    const temporary = readFileSync(layout.pendingToken, 'utf8').trim();
    await bootstrapAcls({ api, token: temporary, clock });
    const upload = { body: backup.snapshot, token: temporary, timeoutMs: RESTORE_TIMEOUT_MS };
    await requireSuccess(callAgent(api, '/v1/operator/snapshot', upload));
  }
  await backup.forEachUpload(({ namespace, digest, size, content }) => {
    const path = `/v1/upload/${digest}?namespace=${namespace}&size=${size}`;
    return requireSuccess(callAgent(api, path, { body: Readable.from(content), token, timeoutMs: RESTORE_TIMEOUT_MS }));
  });
  const post = (path: string, body: object): Promise<void> =>
    requireSuccess(callPatiently(api, path, { body, token, clock }));
  for (const Key of keys.GossipKeys.slice(1)) await post('/v1/agent/keyring/install', { Key });
  // A snapshot knows only of the backup before it.
  await post(`/v1/operator/backup/verified?created=${createdMs}`, {});
  rewriteFile(layout.pendingToken, `${token}\n`);
  renameDurablySync(layout.pendingRestore, layout.restored);
  host.print(`Restored the region ${keys.Region} as it was at ${new Date(createdMs).toISOString()}.`);
}

async function requireSuccess(call: Promise<AgentReply>): Promise<void> {
  const problem = await call.then(({ status, body }) => (status === 200 ? undefined : body), errorMessage);
  if (problem !== undefined)
    throw failure(`The restore is unfinished: ${printable(problem)}\nRemove the cause, and repeat this command.`);
}
