import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import type { AgentConfig } from '../schema/agent-schema.js';
import { joinProblem, joinWarnings } from './join-entries.js';
import { parseJoinQuery } from './join-query.js';
import { redactIfJoinQuery, redactJoinEntry } from './join-secrets.js';

const AWS = 'provider=aws tag_key=a tag_value=b';
const clientWith = (entry: string, servers: string[] = []) =>
  ({
    server: {},
    extension: [],
    client: { enabled: true, servers, serverJoin: { retryJoin: [AWS, entry] } },
  }) as unknown as AgentConfig;

test('reads quotes, escapes, padding and empty values', () => {
  expect(parseJoinQuery(String.raw` a="x \"y\\" provider=p  b=Zm8== "c"='x y=' d= e=1 `)).toEqual({
    kind: 'provider',
    provider: 'p',
    settings: { a: 'x "y\\', b: 'Zm8==', c: 'x y=', e: '1' },
  });
});

test.each([
  ['exec=', 'exec= must be followed by a program'],
  ['tag_key=a', 'it needs provider=NAME'],
  [`${AWS} tag_key=c`, 'tag_key is repeated'],
  [`${AWS} region="a`, 'pair 4 is not key=value'],
  [`${AWS} region=a/b`, 'region must be a name'],
  [`${AWS} service=eks`, 'service must be ec2 or ecs'],
  [`${AWS} access_key_id=a`, 'access_key_id and secret_access_key must be given together'],
  [`${AWS} endpoint=host`, 'endpoint must be an http'],
  ['provider=aws tag_key=a', 'provider=aws needs tag_key and tag_value'],
  ['provider=gce', 'provider=gce needs tag_value'],
  ['provider=gce label_key=a', 'label_key and label_value'],
  ['provider=gce tag_value=a zone_pattern=(', 'zone_pattern is not'],
])('refuses %s, unless there is an address', (entry, problem) => {
  expect(joinProblem(clientWith(entry))?.[1]).toContain(`entry 2 of client.server_join.retry_join: ${problem}`);
  const withAddress = clientWith(entry, ['host']);
  expect([joinProblem(withAddress), joinWarnings(withAddress)[0]]).toEqual([
    undefined,
    expect.stringContaining(problem),
  ]);
});

test('only retry_join takes a query', () => {
  expect([joinProblem(clientWith(AWS)), joinWarnings(clientWith(AWS))]).toEqual([undefined, []]);
  expect(joinProblem(clientWith(AWS, [AWS]))?.[0]).toBe('client.servers');
  const withAddress = clientWith('host', [AWS]);
  expect([joinProblem(withAddress), joinWarnings(withAddress)]).toEqual([
    undefined,
    [expect.stringContaining('only retry_join')],
  ]);
});

test.each([
  [`${AWS} regoin=a`, 'did you mean region?'],
  [`${AWS} addr_type=public`, 'counts as private_v4'],
  [`${AWS} ecs_family=a`, 'need service=ecs'],
  ['provider=azure', 'exec=PROGRAM'],
])('warns of %s', (entry, warning) => {
  expect(joinWarnings(clientWith(entry))).toEqual([expect.stringContaining(warning)]);
});

test.each([
  [`-retry-join=${AWS} sekret=a`, `-retry-join=${AWS} sekret=<redacted>`],
  ['exec=find -t a', 'exec=find <redacted>'],
  ['-meta=a=b', '-meta=a=b'],
])('shows %s as %s', (text, shown) => expect(redactIfJoinQuery(text)).toBe(shown));

test('no typo around a secret reveals it', () => {
  const random = new SeededRandom(1);
  const below = (count: number): number => Math.floor(random.next() * count);
  const mistype = (text: string, at = below(text.length)): string =>
    text.slice(0, at) + ` ="',\\x`.charAt(below(8)) + text.slice(at + below(2));
  for (let run = 0; run < 2_000; run += 1) {
    const entry = `${mistype(`${AWS} secret_access_key=`)}Hunter22${mistype('= access_key_id="c"')}`;
    const config = clientWith(entry);
    expect([redactJoinEntry(entry), joinProblem(config), joinWarnings(config)].join()).not.toContain('Hunter22');
  }
});
