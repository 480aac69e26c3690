import { expect, test } from '@jest/globals';
import {
  createCa,
  createCertificateRequest,
  createKey,
  issueCertificate,
  type CertificateAuthority,
} from '@steppe/certificates';
import { crossSign } from '@steppe/certificates/internal';
import { PeerTrust } from '@steppe/rpc/internal';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';

const lifetime = { nowMs: Date.now(), lifetimeMs: 3_600_000 };
const newCa = (name: string): Promise<CertificateAuthority> => createCa({ name, ...lifetime });
const key = createKey();
const issue = async (ca: CertificateAuthority): Promise<string> =>
  issueCertificate({ request: await createCertificateRequest(key), dnsNames: ['localhost'], ...lifetime }, ca);

test('removing a CA closes only the connections that depend on it', async () => {
  const [old, next, intermediate] = await Promise.all([newCa('old'), newCa('next'), newCa('intermediate')]);
  const ca = old.certificate + next.certificate;
  const chains = [
    await issue(old),
    (await issue(next)) + (await crossSign(next, old)),
    (await issue(intermediate)) + (await crossSign(intermediate, next)),
  ];
  const server = createServer({ ca, key, cert: await issue(next), requestCert: true });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const trust = new PeerTrust();
  const accepted: TLSSocket[] = [];
  try {
    for (const cert of chains) {
      connect({ host: '127.0.0.1', port, servername: 'localhost', ca, key, cert })
        .on('error', () => undefined)
        .resume();
      const [socket] = (await once(server, 'secureConnection')) as [TLSSocket];
      accepted.push(socket);
      trust.add(socket, ca);
    }
    expect([await trust.update(ca), await trust.update(next.certificate)]).toEqual([false, true]);
    expect(accepted.map(({ destroyed }) => destroyed)).toEqual([true, false, false]);
  } finally {
    for (const socket of accepted) socket.destroy();
    server.close();
  }
});
