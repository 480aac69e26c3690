// The allow list of the options of Traefik 3.7 that an untrusted namespace may set. The options that are not listed
// name a file, a plugin, a transport or an address.
import {
  atLeast,
  atMost,
  duration,
  eachItem,
  expression,
  flag,
  ignored,
  integer,
  KIB,
  matching,
  MIB,
  pem,
  port,
  regexp,
  scheme,
  status,
  statuses,
  text,
  unlessEmpty,
  users,
  type Check,
} from './option-checks.js';

type Table = readonly (readonly [field: string, check: Check])[];
/** Assigns one check to several fields, whose names are separated by white space. */
const all = (check: Check, names: string): Table => names.split(/\s+/).map((name) => [name, check]);
/** Puts the fields of tables below a common prefix. */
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
    all(atMost(KIB * MIB, { isZeroUnlimited: true }), 'maxrequestbodybytes maxresponsebodybytes'),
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
    // With a redirect, an instance could send the health check to any address.
    all(
      (value) => (/^[0f]/i.test(value) ? flag(value) : { reason: 'is always false', replacement: 'false' }),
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

/**
 * The check for an option; `undefined` if it is not allowed. A `*` in the table matches any header name or status.
 * @param option - the key of a tag in lower case, without `traefik.` and the name of its block
 */
export const checkOf = (option: string): Check | undefined =>
  /[[\]]/.test(option)
    ? undefined
    : (OPTIONS.get(option) ?? OPTIONS.get(option.replace(/\.[\w!#$%&'*+^`|~-]{1,256}$/, '.*')));

/**
 * Replaces the defaults of Traefik that have no limit or can lead to other addresses. An entry applies if the tags set
 * any field below its parent.
 */
export const SAFE_DEFAULTS: readonly (readonly [parent: string, field: string, value: string])[] = [
  ['buffering.', 'maxrequestbodybytes', `${KIB * MIB}`],
  ['buffering.', 'maxresponsebodybytes', `${KIB * MIB}`],
  ['forwardauth.', 'maxbodysize', `${MIB}`],
  // Traefik allocates a buffer of this size for each request.
  ['forwardauth.', 'maxresponsebodysize', `${256 * KIB}`],
  ['loadbalancer.healthcheck.', 'followredirects', 'false'],
];
