import { eventually } from '@steppe/testing';
import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { cpuUs } from '../cpu-time.js';
import { startServer } from '../list-servers.js';
import type { Product } from '../products.js';

const LOGINS = 400;
const CLIENTS = 4;
const START_MS = 60_000;

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

/** CPU time of a server for a login with a JWT, in milliseconds, for each number of binding rules. */
export async function loginCosts(product: Product, ruleCounts: readonly number[]): Promise<readonly number[]> {
  const { url, pid, stop } = await startServer(product, { withAcls: true });
  const secret = randomUUID();
  const put = async (path: string, body: object, token: string = secret): Promise<void> => {
    const init = { method: 'PUT', headers: { 'X-Nomad-Token': token }, body: JSON.stringify(body) };
    const reply = await fetch(`${url}/v1/acl/${path}`, init);
    const text = await reply.text();
    if (!reply.ok) throw new Error(`${path}: ${text}`);
  };
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  const claims = {
    team: 'team0',
    aud: 'bench',
    exp: Math.floor(Date.now() / 1_000) + 3_600,
    iat: Math.floor(Date.now() / 1_000),
  };
  const content = `${encoded({ alg: 'RS256' })}.${encoded(claims)}`;
  const LoginToken = `${content}.${sign('sha256', Buffer.from(content), privateKey).toString('base64url')}`;
  const logIn = async (): Promise<void> => {
    for (let n = 0; n < LOGINS / CLIENTS; n += 1) await put('login', { AuthMethodName: 'ci', LoginToken }, '');
  };
  try {
    await eventually(START_MS, () => put('bootstrap', { BootstrapSecret: secret }, ''));
    await put('policy/read', { Name: 'read', Rules: 'node { policy = "read" }' });
    const JWTValidationPubKeys = [publicKey.export({ type: 'spki', format: 'pem' })];
    const Config = { JWTValidationPubKeys, BoundAudiences: ['bench'], ClaimMappings: { team: 'team' } };
    await put('auth-method', { Name: 'ci', Type: 'JWT', TokenLocality: 'local', MaxTokenTTL: '1h', Config });
    const costs: number[] = [];
    let rules = 0;
    for (const count of ruleCounts) {
      for (; rules < count; rules += 1) {
        const Selector = `value.team == "team${rules}"`;
        await put('binding-rule', { AuthMethod: 'ci', Selector, BindType: 'policy', BindName: 'read' });
      }
      await logIn();
      const beforeUs = cpuUs(pid);
      await Promise.all(Array.from({ length: CLIENTS }, logIn));
      costs.push((cpuUs(pid) - beforeUs) / 1_000 / LOGINS);
    }
    return costs;
  } finally {
    await stop();
  }
}
