// The options of Traefik 3.7 that a job may set. Whatever is not listed here names a file, a plugin, a transport or an address.
import { parseDuration } from '@steppe/domain/internal';
import { MAX_REGEXP_SIZE, measureRegexp } from './regexp-size.js';

const KIB = 1_024;
const MIB = KIB * KIB;
const MAX_TEXT = 64 * KIB;
const MAX_BCRYPT_COST = 12;

/** With `instead`, Traefik gets that value, or none if it is empty. Otherwise the whole service or middleware is left out. */
export interface Objection {
  readonly reason: string;
  readonly instead?: string;
}
type Check = (value: string) => Objection | undefined;

const must =
  (holds: (value: string) => boolean, what: string): Check =>
  (value) =>
    holds(value) ? undefined : { reason: `must be ${what}` };
const matching = (pattern: RegExp, what: string): Check => must((value) => pattern.test(value), what);
export const itemsOf = (list: string): readonly string[] =>
  list === '' ? [] : list.split(',').map((each) => each.trim());
const eachItem =
  (check: Check): Check =>
  (list) =>
    itemsOf(list).map(check).find(Boolean);

const text = must((value) => value.length <= MAX_TEXT, `at most ${MAX_TEXT} characters`);
const flag = matching(/^(?:[01tfTF]|true|false|True|False|TRUE|FALSE)$/, 'true or false');
const integer = matching(/^[+-]?\d{1,18}$/, 'an integer');
const status = matching(/^(?:0|[2-5]\d\d)$/, 'a status from 200 to 599');
const statuses = eachItem(matching(/^\d{1,3}(?:-\d{1,3})?$/, 'statuses, or ranges of them'));
const port = matching(/^\d{1,5}$/, 'a port');
const scheme = matching(/^(?:https?|h2c|)$/i, 'http, https or h2c');
const expression = must((value) => value.length <= KIB, `at most ${KIB} characters`);
const regexp = must((value) => measureRegexp(value).size <= MAX_REGEXP_SIZE, 'a smaller, valid regular expression');
/** Traefik takes whatever else for the name of a file. */
const pem = matching(/^-----BEGIN [^\n]{1,40}\n/, 'PEM text, and not the name of a file');

const atMost =
  (most: number, isZeroUnlimited = false): Check =>
  (value) => {
    const isWithin = Number(value) >= (isZeroUnlimited ? 1 : 0) && Number(value) <= most;
    return integer(value) ?? (isWithin ? undefined : { reason: `is limited to ${most}`, instead: `${most}` });
  };

const msOf = (value: string): number =>
  /^[+-]?\d{1,9}$/.test(value) ? Number(value) * 1_000 : (parseDuration(value.slice(0, 100)) ?? Number.NaN) / 1e6;
const duration = must((value) => value.length < 100 && !Number.isNaN(msOf(value)), 'a duration');
const atLeast =
  (least: string): Check =>
  (value) =>
    duration(value) ??
    (msOf(value) > 0 && msOf(value) < msOf(least) ? { reason: `is raised to ${least}`, instead: least } : undefined);

const ignored =
  (reason: string): Check =>
  () => ({ reason: `has no effect, because ${reason}`, instead: '' });

/** A template may leave a value empty, which Traefik takes for none. */
const unlessEmpty =
  (check: Check): Check =>
  (value) =>
    (value === '' ? ignored('it is empty') : check)(value);

/** Traefik panics without a user, and each step of bcrypt's cost doubles the time for a request. */
const users: Check = (list) =>
  text(list) ??
  eachItem(
    must(
      (user) => /^[^:]*:./.test(user) && (!user.includes(':$2') || bcryptCostOf(user) <= MAX_BCRYPT_COST),
      `users with hashes, and bcrypt may have a cost of at most ${MAX_BCRYPT_COST}`,
    ),
  )(list || ',');
const bcryptCostOf = (user: string): number => Number(/^[^:]*:\$2[a-z]?\$(\d\d)\$/.exec(user)?.[1]);

type Table = readonly (readonly [field: string, check: Check])[];
const all = (check: Check, names: string): Table => names.split(/\s+/).map((name) => [name, check]);
const below = (prefix: string, ...tables: readonly Table[]): Table =>
  tables.flat().map(([name, check]) => [`${prefix}.${name}`, check]);

const IP_STRATEGY = below('ipstrategy', all(integer, 'depth ipv6subnet'), all(text, 'excludedips'));
const SOURCE = below('sourcecriterion', IP_STRATEGY, all(text, 'requestheadername'), all(flag, 'requesthost'));
const IP_LIST = [...all(text, 'sourcerange ipstrategy'), ...IP_STRATEGY];
const LOGIN = [...all(users, 'users'), ...all(text, 'realm headerfield'), ...all(flag, 'removeheader')];
const NAME_PARTS = 'country province locality organization commonname serialnumber domaincomponent';
const CHECK_TIMES = [...all(atLeast('1s'), 'interval unhealthyinterval'), ...all(duration, 'timeout')];

const HTTP_MIDDLEWARES = [
  all(text, 'addprefix.prefix chain.middlewares compress contenttype grpcweb.alloworigins replacepath.path'),
  below('basicauth', LOGIN),
  below(
    'buffering',
    all(atMost(KIB * MIB, true), 'maxrequestbodybytes maxresponsebodybytes'),
    all(atMost(2 * MIB), 'memrequestbodybytes memresponsebodybytes'),
    all(expression, 'retryexpression'),
  ),
  below(
    'circuitbreaker',
    all(expression, 'expression'),
    all(atLeast('100ms'), 'checkperiod'),
    all(duration, 'fallbackduration recoveryduration'),
    all(status, 'responsecode'),
  ),
  below(
    'compress',
    all(text, 'excludedcontenttypes includedcontenttypes encodings defaultencoding'),
    all(atMost(64 * KIB), 'minresponsebodybytes'),
  ),
  all(flag, 'contenttype.autodetect'),
  below('digestauth', LOGIN),
  below(
    'encodedcharacters',
    all(
      flag,
      `allowencodedslash allowencodedbackslash allowencodednullcharacter allowencodedsemicolon allowencodedpercent
      allowencodedquestionmark allowencodedhash`,
    ),
  ),
  below(
    'errors',
    all(text, 'service errorrequestheaders'),
    all(expression, 'query'),
    all(statuses, 'status'),
    all(status, 'statusrewrites.*'),
  ),
  below(
    'forwardauth',
    all(text, 'address authresponseheaders authrequestheaders addauthcookiestoresponse headerfield authsigninurl'),
    all(flag, 'trustforwardheader forwardbody preservelocationheader preserverequestmethod'),
    all(regexp, 'authresponseheadersregex'),
    all(atMost(MIB), 'maxbodysize maxresponsebodysize'),
    below('tls', all(pem, 'ca cert key'), all(flag, 'insecureskipverify caoptional')),
  ),
  below(
    'headers',
    all(
      text,
      `customrequestheaders.* customresponseheaders.* sslproxyheaders.* accesscontrolallowheaders accesscontrolallowmethods
      accesscontrolalloworiginlist accesscontrolexposeheaders allowedhosts hostsproxyheaders customframeoptionsvalue
      custombrowserxssvalue contentsecuritypolicy contentsecuritypolicyreportonly publickey referrerpolicy permissionspolicy
      featurepolicy sslhost`,
    ),
    all(
      flag,
      `accesscontrolallowcredentials addvaryheader stsincludesubdomains stspreload forcestsheader framedeny contenttypenosniff
      browserxssfilter isdevelopment sslredirect ssltemporaryredirect sslforcehost`,
    ),
    all(integer, 'accesscontrolmaxage stsseconds'),
    all(eachItem(regexp), 'accesscontrolalloworiginlistregex'),
  ),
  below('inflightreq', all(integer, 'amount'), SOURCE),
  below('ipallowlist', IP_LIST, all(status, 'rejectstatuscode')),
  below('ipwhitelist', IP_LIST),
  below(
    'passtlsclientcert',
    all(flag, 'pem info.notafter info.notbefore info.sans info.serialnumber info.subject.organizationalunit'),
    below('info.subject', all(flag, NAME_PARTS)),
    below('info.issuer', all(flag, NAME_PARTS)),
  ),
  below(
    'ratelimit',
    all(integer, 'average burst'),
    all(duration, 'period'),
    SOURCE,
    all(ignored('the ingress counts in its own memory'), 'redis.* redis.tls.*'),
  ),
  below('redirectregex', all(regexp, 'regex'), all(expression, 'replacement'), all(flag, 'permanent')),
  below('redirectscheme', all(text, 'scheme port'), all(flag, 'permanent')),
  below('replacepathregex', all(regexp, 'regex'), all(expression, 'replacement')),
  below(
    'retry',
    all(atMost(20), 'attempts'),
    all(duration, 'timeout initialinterval'),
    all(atMost(2 * MIB), 'maxrequestbodybytes'),
    all(statuses, 'status'),
    all(flag, 'disableretryonnetworkerror retrynonidempotentmethod'),
  ),
  below('stripprefix', all(text, 'prefixes'), all(flag, 'forceslash')),
  all(eachItem(regexp), 'stripprefixregex.regex'),
].flat();

const HTTP_BALANCER = [
  all(text, 'sticky sticky.cookie'),
  below('sticky.cookie', all(text, 'name samesite path domain'), all(flag, 'secure httponly'), all(integer, 'maxage')),
  below(
    'server',
    all(unlessEmpty(port), 'port'),
    all(scheme, 'scheme'),
    all(atMost(1_000), 'weight'),
    all(flag, 'preservepath'),
  ),
  all(matching(/^(?:wrr|p2c|hrw|leasttime|)$/, 'wrr, p2c, hrw or leasttime'), 'strategy'),
  below(
    'healthcheck',
    CHECK_TIMES,
    all(text, 'mode method hostname headers.*'),
    all(scheme, 'scheme'),
    all(port, 'port'),
    all(integer, 'status'),
    all(matching(/^(?!\/\/|[^/?]*:)/, 'a path'), 'path'),
    // An instance could send the check anywhere.
    all(
      (value) => (/^[0f]/i.test(value) ? flag(value) : { reason: 'is always false', instead: 'false' }),
      'followredirects',
    ),
  ),
  below('passivehealthcheck', all(duration, 'failurewindow'), all(atMost(1_000), 'maxfailedattempts')),
  all(flag, 'passhostheader'),
  all(duration, 'responseforwarding.flushinterval'),
  all(
    unlessEmpty((value) =>
      value === 'default@internal' ? undefined : { reason: 'names a transport, and the ingress has only its default' },
    ),
    'serverstransport',
  ),
];

const TCP_BALANCER = [
  all(unlessEmpty(port), 'server.port'),
  all(flag, 'server.tls'),
  all(text, 'proxyprotocol healthcheck'),
  all(integer, 'proxyprotocol.version terminationdelay'),
  below('healthcheck', CHECK_TIMES, all(port, 'port'), all(expression, 'send expect')),
];

const OPTIONS = new Map([
  ...below('http.middlewares', HTTP_MIDDLEWARES),
  ...below('http.services', all(text, 'middlewares'), below('loadbalancer', ...HTTP_BALANCER)),
  ...below(
    'tcp.middlewares',
    all(integer, 'inflightconn.amount'),
    all(text, 'ipallowlist.sourcerange ipwhitelist.sourcerange'),
  ),
  ...below('tcp.services.loadbalancer', ...TCP_BALANCER),
]);

/** @param option - the key of a tag in lower case, without `traefik.` and the name. A header or status at its end is any. */
export const checkOf = (option: string): Check | undefined =>
  /[[\]]/.test(option)
    ? undefined
    : (OPTIONS.get(option) ?? OPTIONS.get(option.replace(/\.[\w!#$%&'*+^`|~-]{1,256}$/, '.*')));

/** Where Traefik's own defaults have no bound, or lead to other addresses. Each applies if its parent has any field. */
export const SAFE_DEFAULTS: readonly (readonly [parent: string, field: string, value: string])[] = [
  ['buffering.', 'maxrequestbodybytes', `${KIB * MIB}`],
  ['buffering.', 'maxresponsebodybytes', `${KIB * MIB}`],
  ['forwardauth.', 'maxbodysize', `${MIB}`],
  // Traefik allocates this much for each request.
  ['forwardauth.', 'maxresponsebodysize', `${256 * KIB}`],
  ['loadbalancer.healthcheck.', 'followredirects', 'false'],
];
