import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import type { Administration } from '../cluster/administration.js';
import { printable } from '../cluster/agent-api.js';
import { callPatiently } from '../cluster/enroll.js';
import { createFile, isPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import type { Layout } from '../plan/layout.js';

/** Makes the server accept this token, and no other, as the first of its region. */
export function reserveBootstrap({ bootstrapDigest }: Layout, token: string | undefined): void {
  if (token === undefined || isPresent(bootstrapDigest)) return;
  createFile(bootstrapDigest, `${createHash('sha256').update(token.trim().toLowerCase()).digest('hex')}\n`, 0o644);
}

/** Bootstraps a running region again if it has lost its state, as with an emptied etcd. */
export async function repeatLostBootstrap(
  layout: Layout,
  { api, token, clock }: Administration,
  host: SetupHost,
): Promise<void> {
  if (token !== '' && (await callPatiently(api, '/v1/acl/token/self', { token, clock })).status === 403) {
    reserveBootstrap(layout, token);
    const reply = await callPatiently(api, '/v1/acl/bootstrap', { body: { BootstrapSecret: token }, clock });
    host.warn(
      reply.status === 200
        ? 'The region has lost its state, and is empty. Its management token is valid again, so you can restore a snapshot.'
        : `The region does not accept the token in ${layout.token}: ${printable(reply.body)}`,
    );
  }
  rmSync(layout.bootstrapDigest, { force: true });
}
