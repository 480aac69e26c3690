import { describe, expect, test } from '@jest/globals';
import { createTempDirectory, FakeCloud, SimClock, writeFiles, type CloudCall } from '@steppe/testing';
import { jwtVerify } from 'jose';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as aws from './aws/discover.js';
import type { CloudContext } from './cloud-session.js';
import * as gce from './gce/discover.js';

type Texts = Readonly<Record<string, string>>;

const HOST = '127.0.0.1:1';
const endpoint = `http://${HOST}`;
const SERVERS = ['127.0.0.2', '127.0.0.3'];
const TAG = { endpoint, tag_key: 'role', tag_value: 'server' };
const clock = new SimClock();

/** No request leaves the process. @param override - answers in place of the fake */
function setUp(variables: Texts = {}, override?: (call: CloudCall) => readonly [number, string] | undefined) {
  const cloud = Object.assign(new FakeCloud(), { servers: SERVERS });
  const home = createTempDirectory();
  const context: CloudContext = {
    environment: { HOME: home, AWS_EC2_METADATA_SERVICE_ENDPOINT: endpoint, GCE_METADATA_HOST: HOST, ...variables },
    clock,
    signal: new AbortController().signal,
    send: async (request) => {
      const call = { method: 'GET', body: '', ...request } as CloudCall;
      expect(call.url.host).toBe(HOST);
      const [status, body] = override?.(call) ?? cloud.answer(call);
      return { status, headers: {}, body: Buffer.from(body) };
    },
  };
  return { calls: cloud.calls, home, context, authorization: () => cloud.calls.at(-1)?.headers['authorization'] };
}

describe('aws', () => {
  test.each([
    ['private_v4', SERVERS],
    ['unknown', SERVERS],
    ['public_v4', ['192.0.2.1']],
    ['public_v6', ['2001:db8::1', '2001:db8::2']],
  ])('finds the %s addresses on all pages, with the region and role of the instance', async (type, expected) => {
    const { context, authorization } = setUp();
    expect(await aws.discover({ ...TAG, addr_type: type }, context)).toEqual(expected);
    expect(authorization()).toContain('Credential=ASIAOFROLE/20310506/eu-test-1/ec2/aws4_request');
  });

  const VARIABLES = { AWS_ACCESS_KEY_ID: 'OFVARIABLE', AWS_SECRET_ACCESS_KEY: 's' };
  test.each<[string, Texts, Texts]>([
    ['OFENTRY', { access_key_id: 'OFENTRY', secret_access_key: 's' }, VARIABLES],
    ['OFVARIABLE', {}, VARIABLES],
    ['OFFILE', {}, {}],
    ['ASIAOFTASK', {}, { AWS_PROFILE: 'absent' }],
  ])('prefers the key %s, and leaves the metadata of the instance alone', async (id, keys, variables) => {
    const file = join(createTempDirectory(), 'credentials');
    writeFileSync(file, '\ufeff[default]\r\naws_access_key_id = OFFILE\r\naws_secret_access_key = s\r\n', 'utf16le');
    const others = { AWS_SHARED_CREDENTIALS_FILE: file, AWS_CONTAINER_CREDENTIALS_FULL_URI: `${endpoint}/task-role` };
    const { context, calls, authorization } = setUp({ ...others, ...variables });
    await aws.discover({ ...TAG, region: 'north', ...keys }, context);
    expect(authorization()).toContain(`Credential=${id}/20310506/north/`);
    expect(calls.filter(({ url }) => url.pathname.startsWith('/latest'))).toEqual([]);
  });

  test('on Fargate, takes the region from the environment and the token from its file', async () => {
    const file = join(createTempDirectory(), 'token');
    writeFileSync(file, 'of-file\n');
    const { context, calls, authorization } = setUp({
      AWS_EXECUTION_ENV: 'AWS_ECS_FARGATE',
      AWS_REGION: 'south',
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `${endpoint}/task-role`,
      AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file,
    });
    await aws.discover(TAG, context);
    expect([calls[0]?.headers['authorization'], authorization()]).toEqual([
      'of-file',
      expect.stringContaining('/south/ec2/'),
    ]);
  });

  test('uses the IPv6 addresses of the API and the metadata service if the environment says so', async () => {
    const hosts = new Set<string | undefined>();
    const environment = { AWS_USE_DUALSTACK_ENDPOINT: 'true', AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE: 'IPv6' };
    const { context } = setUp();
    const send: CloudContext['send'] = (request, limits) => {
      hosts.add(request.url?.host);
      return context.send!({ ...request, url: new URL(request.url?.pathname ?? '', endpoint) }, limits);
    };
    await aws.discover(
      { tag_key: 'role', tag_value: 'server' },
      { ...context, environment: { HOME: createTempDirectory(), ...environment }, send },
    );
    expect([...hosts]).toEqual(['[fd00:ec2::254]', 'ec2.eu-test-1.api.aws']);
  });

  test('explains a refusal without the token of the role', async () => {
    await expect(aws.discover({ ...TAG, tag_key: 'a' }, setUp().context)).rejects.toThrow(
      /403: AuthFailure: token \[redacted\]$/,
    );
  });

  test.each<[string, number, string, RegExp]>([
    ['/', 200, '<html></html>', /no DescribeInstancesResponse/],
    ['/', 200, '<DescribeInstancesResponse><nextToken>1</nextToken></DescribeInstancesResponse>', /100 pages/],
    ['/latest/dynamic/instance-identity/document', 200, '{"region":"a/b"}', /has no region.*malformed/],
    ['/latest/meta-data/iam/security-credentials/', 404, '', /no IAM role.*status 404/],
  ])('names the cause if %s answers %d %s', async (path, status, body, error) => {
    const { context } = setUp({}, ({ url }) => (url.pathname === path ? [status, body] : undefined));
    await expect(aws.discover(TAG, context)).rejects.toThrow(error);
  });

  test('finds the tagged tasks of all ECS clusters', async () => {
    const attachments = [
      {
        details: [
          { name: 'subnetId', value: 's' },
          { name: 'privateIPv4Address', value: '127.0.0.4' },
        ],
      },
    ];
    const { context } = setUp({}, ({ headers, body }) => {
      const reply = {
        ListClusters: { clusterArns: ['idle', 'busy'] },
        ListTasks: { taskArns: body.includes('"busy","family":"f"') ? ['a', 'b'] : [] },
        DescribeTasks: { tasks: [{ attachments }, { attachments, tags: [{ key: 'role', value: 'server' }] }] },
      }[String(headers['x-amz-target']).split('.')[1] ?? ''];
      return reply && [200, JSON.stringify(reply)];
    });
    const settings = { ...TAG, service: 'ecs', ecs_family: 'f' };
    expect(await aws.discover(settings, context)).toEqual(['127.0.0.4']);
    expect(await aws.discover({ ...settings, ecs_cluster: 'idle' }, context)).toEqual([]);
  });
});

describe('gce', () => {
  const SETTINGS = { endpoint, tag_value: 'server', project_name: 'shop' };
  const tokenUri = `${endpoint}/oauth`;

  test.each<[Texts, string[]]>([
    [{ tag_value: 'server' }, SERVERS],
    [{ label_key: 'role', label_value: 'server' }, SERVERS],
    [{ tag_value: 'server', label_key: 'role', label_value: 'client' }, []],
    [{ tag_value: 'server', zone_pattern: '^w.*-1$|east' }, ['127.0.0.3']],
    [{ tag_value: 'server', zone_pattern: 'west' }, []],
  ])('selects by %j, with the project and account of the instance', async (settings, expected) => {
    const { context, authorization } = setUp();
    expect(await gce.discover({ endpoint, ...settings }, context)).toEqual(expected);
    expect(authorization()).toBe('Bearer token-of-instance');
  });

  test('signs an assertion with the key of credentials_file', async () => {
    const { context, calls, home, authorization } = setUp({ GOOGLE_APPLICATION_CREDENTIALS: '/absent' });
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
    const pem = privateKey.export({ type: 'pkcs8', format: 'pem' });
    const account = { type: 'service_account', client_email: 'a@b', private_key: pem, token_uri: tokenUri };
    writeFiles(home, { key: `\ufeff${JSON.stringify(account)}` });
    await gce.discover({ ...SETTINGS, credentials_file: join(home, 'key') }, context);
    const jwt = new URLSearchParams(calls[0]?.body).get('assertion') ?? '';
    const { payload } = await jwtVerify(jwt, publicKey, { currentDate: new Date(clock.now()) });
    expect([payload.iss, payload.aud, authorization()]).toEqual(['a@b', tokenUri, 'Bearer token-of-file']);
    await expect(gce.discover(SETTINGS, context)).rejects.toThrow(/credentials file.*\/absent/);
  });

  test("uses gcloud's login", async () => {
    const { context, calls, home } = setUp();
    const user = {
      type: 'authorized_user',
      client_id: 'i',
      client_secret: 's',
      refresh_token: 'r',
      token_uri: tokenUri,
    };
    writeFiles(home, { '.config/gcloud/application_default_credentials.json': JSON.stringify(user) });
    expect(await gce.discover(SETTINGS, context)).toEqual(SERVERS);
    expect(calls[0]?.body).toBe('grant_type=refresh_token&client_id=i&client_secret=s&refresh_token=r');
  });
});
