import { expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { inLinearTime } from '@steppe/testing';
import { namespacePolicyOf } from '../quota/namespace-policy.js';
import { confineTags } from './confine-tags.js';
import { ingressTagProblems } from './job-problems.js';
import { measureRegexp, replacementGrowth } from './regexp-size.js';

const tagsOf = (tags: readonly string[]) => ['enable=true', ...tags].map((tag) => `traefik.${tag}`);

function problemsOf(tags: readonly string[], { trust = [] as string[], isApp = false, service = {} } = {}) {
  const Services = [{ Name: 'web', Provider: 'nomad', PortLabel: 'http', Tags: tagsOf(tags), ...service }];
  const Networks = [{ ReservedPorts: [{ Label: 'admin', Value: 9000 }] }];
  const job = JOB_WIRE.decode({ ID: 'web', Namespace: 'a', TaskGroups: [{ Name: 'g', Networks, Services }] }, 'Job');
  return ingressTagProblems(job, namespacePolicyOf([{ namespace: 'a', trust }], 'a'), isApp).join('\n');
}
const used = (...fields: readonly string[]) => [
  'http.routers.r.rule=Host(`a.test`)',
  'http.routers.r.middlewares=m',
  ...fields.map((field) => `http.middlewares.m.${field}`),
];
const repeated = (count: number, ...fields: readonly string[]) => [
  ...used(...fields).toSpliced(1, 1),
  `http.routers.r.middlewares=${Array.from({ length: count }, () => 'm').join()}`,
];
const doubling = (count: number) => [
  ...used('chain.middlewares=m0'),
  ...Array.from({ length: count }, (_, at) => `http.middlewares.m${at}.chain.middlewares=m${at + 1},m${at + 1}`),
];

test.each([
  [used('basicauth.users=a:$2y$10$x, b:{SHA}y', 'BasicAuth.Realm = x')],
  [used('headers.customResponseHeaders.X-Frame-Options=DENY', 'headers.stsSeconds=1')],
  [used('redirectregex.regex=^https?://www\\.(.+)', 'redirectregex.replacement=https://${1}')],
  [used('headers.customrequestheaders.X_A+b=1')],
  [['http.routers.r.rule=PathRegexp(`^\\Q/a(\\E`) && !Path("/\\101")']],
  [used('forwardauth.address=http://login.a.app.nomad:4680/check')],
  [used('ratelimit.average=${meta.rate}', 'ratelimit.period=${meta.period}')],
  [['http.routers.${NOMAD_JOB_NAME}.rule=Host(`${meta.host}`) && PathPrefix(`${meta.path}`)']],
  [['http.routers.r.middlewares=auth@nomad-b', 'http.routers.r.tls.certresolver=acme']],
  [['http.services.s.loadbalancer.server.port=9000', 'http.services.s.loadbalancer.healthcheck.port=${NOMAD_PORT_x}']],
  [['tcp.routers.r.rule=HostSNI(`db.test`)', 'tcp.routers.r.tls.passthrough=true']],
])('the tags %j have their effect', (tags) => {
  expect(problemsOf(tags)).toBe('');
});

test.each([
  [used('basicauth.UsersFile=${NOMAD_SECRETS_DIR}/users'), 'UsersFile is unknown, or needs'],
  [used('digestauth.usersfile=/x'), 'usersfile'],
  [used('basicauth.users=a:$2y$31$x'), 'bcrypt'],
  [used('plugin.x.y=z'), 'plugin'],
  [used('forwardauth.address=http://login.b.app.nomad:4680'), '-trust=forwardauth'],
  [used('forwardauth.address=http://login.a.app.nomad:4680@127.0.0.1'), '-trust=forwardauth'],
  [used('forwardauth.address=http://login.a.app.nomad:4680', 'forwardauth.tls.ca=/x'), 'PEM'],
  [used('stripprefixregex.regex=a,(b{99}){99}'), 'regular expression'],
  [used('errors.service=shop@nomad-b'), 'another namespace'],
  [doubling(26), 'more than 32 middlewares'],
  [repeated(2, 'retry.attempts=20'), 'more than 100 times'],
  [repeated(9, 'compress=true'), 'keep bodies'],
  [repeated(5, 'replacepathregex.regex=^(.*)', 'replacepathregex.replacement=$1$1'), 'times as long'],
  [['http.services.s.loadbalancer.server.url=http://127.0.0.1'], 'server.url'],
  [['http.services.s.loadbalancer.servers[0].url=http://127.0.0.1'], 'servers[0]'],
  [['http.services.s.loadbalancer.serverstransport=x@file'], 'transport'],
  [['http.services.s.loadbalancer.healthcheck.path=//127.0.0.1/'], 'a path'],
  [['http.routers.r.rule=PathRegexp(`(a{50}){50}`)'], 'too large'],
])('the tags %j close their router, unless the namespace is trusted', (tags, reason) => {
  expect(
    problemsOf(tags)
      .split('\n')
      .find((line) => line.includes('passes on no request')),
  ).toContain(reason);
  expect(problemsOf(tags, { trust: ['all'] })).toBe('');
});

test.each([
  [used('basicauth.realm=x'), 'no users'],
  [used('headers.customrequestheaders.a]=x'), 'malformed'],
  [used('chain.middlewares=m'), 'loop'],
  [['http.routers.r.middlewares[0]=auth'], 'unknown'],
  [['http.router.r.middlewares=auth'], 'malformed'],
  [['http.routers.r.middlewares=nodes@file'], 'not defined by tags'],
  [['http.routers.r.tls.options=strict'], 'TLS options'],
  [['http.routers.r.rule=Path(`/`) /*'], 'malformed'],
  [[`http.routers.r.rule=${'('.repeat(200)}Path(\`/\`)${')'.repeat(200)}`], 'malformed'],
])('the tags %j close their router in any namespace', (tags, reason) => {
  expect(problemsOf(tags, { trust: ['all'] })).toMatch(new RegExp(`passes on no request.*${reason}`));
});

test.each([
  [used('retry.attempts=1000'), 'is limited to 20'],
  [used('ratelimit.average=1', 'ratelimit.redis.endpoints=x:1'), 'its own memory'],
  [['http.services.s.loadbalancer.healthcheck.interval=1ns'], 'is raised to 1s'],
  [['http.services.s.loadbalancer.healthcheck.port=22'], 'its port is not allocated'],
  [['http.services.s.loadbalancer.server.port=4680'], 'gets no requests'],
  [['http.services.s.loadbalancer.server.port='], 'it is empty'],
  [['http.services.s.loadbalancer.serverstransport='], 'it is empty'],
  [['http.routers.r.entrypoints=web,private'], 'websecure'],
  [['tcp.routers.r.rule=HostSNI(`*`)', 'tcp.routers.r.tls=true'], 'names of its hosts'],
  [['tls.stores.default.defaultgeneratedcert.resolver=acme'], 'has no effect'],
  [['http.routers.r.priority=1', 'HTTP.routers.R.Priority=2'], 'only the last value'],
])('the tags %j get one warning', (tags, reason) => {
  expect(problemsOf(tags).split('\n')).toEqual([expect.stringContaining(reason)]);
});

test('an address or a number in a service needs trust', () => {
  for (const service of [{ Address: '127.0.0.1' }, { PortLabel: '4680' }])
    expect(problemsOf([], { service })).toContain('gets no requests');
});

test('routers that are each within the bounds can be too much together', () => {
  const routers = Array.from({ length: 200 }, (_, at) => `http.routers.r${at}.middlewares=m`);
  expect(problemsOf([...routers, 'http.middlewares.m.stripprefixregex.regex=a{900}'])).toContain('-max-routes');
});

test('trust in forwardauth allows any host, and nothing else', () => {
  const trust = ['forwardauth'];
  expect(problemsOf(used('forwardauth.address=https://login.test'), { trust })).toBe('');
  expect(problemsOf(used('basicauth.usersfile=/x'), { trust })).not.toBe('');
});

test('an app cannot ask itself for each of its requests, or add a middleware to a generated router', () => {
  const loop = ['http.services.s.middlewares=m', 'http.middlewares.m.forwardauth.address=http://web.a.app.nomad:4680'];
  for (const tags of [loop, ['http.routers.steppe_a_web.middlewares=auth']])
    expect(problemsOf(tags, { isApp: true })).toContain('the app answers 503');
});

test('what has no bound by default gets one', () => {
  const tags = tagsOf([...used('buffering.maxrequestbodybytes=5'), 'http.services.s.loadbalancer.healthcheck.path=/']);
  const scope = { namespace: 'a', trust: [], qualify: (_: string, name: string) => name };
  const { definitions } = confineTags({ name: 'web', tags, isApp: false }, scope);
  expect(Object.fromEntries(definitions.flatMap(({ fields }) => [...fields]))).toMatchObject({
    'buffering.maxrequestbodybytes': '5',
    'buffering.maxresponsebodybytes': `${2 ** 30}`,
    'loadbalancer.healthcheck.followredirects': 'false',
  });
});

test.each([
  '(?:a{100}){100}',
  '(?:[)]{100}){100}',
  '(?:[[:alpha:])]{100}){100}',
  '(?:[])]{100}){100}',
  '(?:\\){100}){100}',
  '(?:abc){10}(?i){100}',
  '(?:\\Q)\\E{100}){100}',
  '(?:a{100})\\Q\\E{100}',
  '\\Q\\\\E(?:a{100}){100}\\Qa\\E',
  '\\pL{99}',
  '(?i)[B-\\x{1E942}]',
])('the expression %s is too large', (text) => {
  expect(measureRegexp(text).size).toBeGreaterThan(2_000);
});

test.each([
  ['^/old/(.*)', '/a/much/longer/path/$1', 1],
  ['/old/(.*)', '/a/much/longer/path/$1', 1],
  ['^/a|.', '12345678', 8],
  ['^?', '12345678', 8],
  ['\\.*', '12345678', 8],
  ['\\Q$', '12345678', 8],
])('replacing %s by %s multiplies a length by %d', (regexp, replacement, growth) => {
  expect(replacementGrowth(regexp, replacement)).toBe(growth);
});

test('a long chain takes linear time', () => {
  expect(inLinearTime(4_000, (size) => problemsOf(doubling(size)))).toContain('more than 32');
});

test('a health check that may not follow its redirect accepts it, unless it never meant to follow one', () => {
  const statusOf = (...fields: readonly string[]) => {
    const tags = tagsOf(
      ['path=/', 'status=200', ...fields].map((each) => `http.services.s.loadbalancer.healthcheck.${each}`),
    );
    const { definitions } = confineTags(
      { name: 'web', tags, isApp: false },
      { namespace: 'a', trust: [], qualify: (_, name) => name },
    );
    return definitions[0]?.fields.get('loadbalancer.healthcheck.status');
  };
  expect([statusOf(), statusOf('followredirects=false')]).toEqual([undefined, '200']);
});

test('a misspelt key that asks for websecure closes nothing', () => {
  expect(problemsOf(['http.routers.r.entrypoint=websecure'])).not.toContain('passes on no request');
  expect(problemsOf(['http.routers.r.entrypoint=internal'])).toContain('passes on no request');
});

test.each([
  ['to', false],
  ['to,login', true],
  ['to,inner', true],
  ['to,unknown', true],
])('a router for plain HTTP with the chain %s closes its rule: %s', (members, closes) => {
  const problems = problemsOf([
    ...used(`chain.middlewares=${members}`),
    'http.routers.r.entrypoints=web',
    'http.middlewares.to.redirectscheme.scheme=https',
    'http.middlewares.login.basicauth.users=a:b',
    'http.middlewares.inner.chain.middlewares=login',
  ]);
  expect(problems).toContain(closes ? 'answers 503' : 'has no effect');
});
