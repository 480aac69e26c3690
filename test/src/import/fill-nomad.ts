import { expect } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { generateKeyPairSync, sign } from 'node:crypto';
import { mapInGroups, read, write, type Api } from './api-objects.js';
import { fillJobs } from './fill-jobs.js';

/** Part of every variable's value, and of the OIDC client secret. */
export const CANARY = 'cAnArY-5eCr3t';
/** More than two batches of the import. */
const VARIABLES = 510;

interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

interface Volume {
  readonly ID: string;
  readonly NodeID: string;
  readonly HostPath: string;
}

export interface Filled {
  readonly tokens: Readonly<Record<'reader' | 'byRole' | 'admin' | 'expiring' | 'expired', Token>>;
  /** Accepted by the auth method `ci`. */
  readonly jwt: string;
  readonly volume: Volume;
  readonly dispatchedId: string;
}

/** Creates objects of every kind that an import copies. */
export async function fillNomad(nomad: Api): Promise<Filled> {
  await fillSettings(nomad);
  const tokens = await fillAcls(nomad);
  const jwt = await fillAuthMethods(nomad);
  const [volume] = await Promise.all([createVolume(nomad), fillVariables(nomad)]);
  return { tokens, jwt, volume, dispatchedId: await fillJobs(nomad) };
}

export async function fillSettings(nomad: Api, { hasPools = true } = {}): Promise<void> {
  if (hasPools)
    await write(nomad, '/v1/node/pools', { Name: 'gpu', Description: 'Large machines', Meta: { rack: 'r1' } });
  await write(nomad, '/v1/namespace/shop', {
    Name: 'shop',
    Description: 'The shop',
    Meta: { owner: 'ada' },
    Capabilities: { DisabledTaskDrivers: ['docker'] },
  });
  await write(nomad, '/v1/operator/scheduler/configuration', {
    SchedulerAlgorithm: 'spread',
    MemoryOversubscriptionEnabled: true,
    PreemptionConfig: { SystemSchedulerEnabled: false, BatchSchedulerEnabled: true },
  });
}

export async function fillAcls(nomad: Api): Promise<Filled['tokens']> {
  const variables = 'namespace "shop" {\n  variables {\n    path "app/*" { capabilities = ["read"] }\n  }\n}';
  for (const policy of [
    { Name: 'read-shop', Description: 'Reads jobs', Rules: '# For support\nnamespace "shop" { policy = "read" }' },
    { Name: 'settings', Rules: variables },
    { Name: 'of-web', Rules: variables, JobACL: { Namespace: 'shop', JobID: 'web', Group: 'g', Task: 'main' } },
  ]) {
    await write(nomad, `/v1/acl/policy/${policy.Name}`, policy);
  }
  await write(nomad, '/v1/acl/role', { Name: 'deployer', Description: 'Deploys', Policies: [{ Name: 'settings' }] });
  const token = (Name: string, rest: object): Promise<Token> =>
    write(nomad, '/v1/acl/token', { Name, Type: 'client', ...rest });
  return {
    reader: await token('reader', { Policies: ['read-shop'] }),
    byRole: await token('by role', { Roles: [{ Name: 'deployer' }], Global: true }),
    admin: await token('admin', { Type: 'management' }),
    expiring: await token('expiring', { Policies: ['read-shop'], ExpirationTTL: '2h' }),
    expired: await token('expired', { Policies: ['read-shop'], ExpirationTTL: '1ms' }),
  };
}

/** @returns a JWT for the method `ci` */
export async function fillAuthMethods(nomad: Api): Promise<string> {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  const method = (Name: string, Type: string, Config: object): Promise<unknown> =>
    write(nomad, '/v1/acl/auth-method', { Name, Type, TokenLocality: 'local', MaxTokenTTL: '1h', Config });
  await method('ci', 'JWT', {
    JWTValidationPubKeys: [publicKey.export({ type: 'spki', format: 'pem' })],
    BoundAudiences: ['cluster'],
    ClaimMappings: { team: 'team' },
  });
  // Nobody logs in with this one, so it needs no provider.
  await method('staff', 'OIDC', {
    OIDCDiscoveryURL: `${nomad.url}/no-provider`,
    OIDCClientID: 'cluster',
    OIDCClientSecret: CANARY,
    AllowedRedirectURIs: ['http://localhost:4649/oidc/callback'],
    ListClaimMappings: { groups: 'groups' },
  });
  for (const rule of [
    { AuthMethod: 'ci', Selector: 'value.team == "shop"', BindType: 'role', BindName: 'deployer' },
    { AuthMethod: 'staff', Selector: '"admins" in list.groups', BindType: 'management', Description: 'Admins' },
  ]) {
    await write(nomad, '/v1/acl/binding-rule', rule);
  }
  const claims = { aud: 'cluster', team: 'shop', exp: Math.floor(Date.now() / 1_000) + 3_600 };
  const signed = [{ alg: 'RS256' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
}

async function fillVariables(nomad: Api): Promise<void> {
  const Items = { holder: CANARY };
  // The first write fails until Nomad has created its root key.
  await eventually(() => write(nomad, '/v1/var/leader?lock-acquire', { Items, Lock: { TTL: '1h' } }));
  await mapInGroups([...Array(VARIABLES).keys()], (at) =>
    write(nomad, `/v1/var/app/${at}?namespace=${at % 2 === 0 ? 'shop' : 'default'}`, {
      Items: { password: `${CANARY}-${at}`, note: 'größer\n"<&>"' },
    }),
  );
}

async function createVolume(nomad: Api): Promise<Volume> {
  const RequestedCapabilities = [{ AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }];
  // A volume that is created while its node initializes may stay pending forever.
  await eventually(async () => expect(await read(nomad, '/v1/nodes')).toMatchObject([{ Status: 'ready' }]));
  const { Volume: volume } = await eventually(() =>
    write<{ readonly Volume: Volume }>(nomad, '/v1/volume/host/create?namespace=shop', {
      Volume: { Name: 'data', Namespace: 'shop', PluginID: 'mkdir', RequestedCapabilities },
    }),
  );
  await eventually(async () => {
    expect(await read(nomad, `/v1/volume/host/${volume.ID}?namespace=shop`)).toMatchObject({ State: 'ready' });
  });
  return volume;
}
