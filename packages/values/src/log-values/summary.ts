import { peekMember, readMember, type Fields } from './read-fields.js';

/**
 * The keys that identify the HTTP messages of Node.js, the responses and settings of axios, and the responses of
 * undici. Each has a function that confirms the match. Keys also identify plain objects, such as a spread copy or the
 * output of pino's serializers.
 */
export const IDENTIFYING_KEYS: ReadonlyMap<string, (value: object) => boolean> = new Map([
  ['rawHeaders', (value: object) => memberOf(value, 'socket') !== undefined],
  ['_header', (value: object) => memberOf(value, 'outputData') !== undefined],
  ['config', (value: object) => memberOf(value, 'statusText') !== undefined && isSettings(partOf(value, 'config'))],
  ['transformRequest', (value: object) => memberOf(value, 'headers') !== undefined],
  ['validateStatus', (value: object) => memberOf(value, 'headers') !== undefined],
  ['trailers', (value: object) => isStream(partOf(value, 'body'))],
]);

/** The members in which the wrappers of Fastify, hapi, Koa and HTTP clients keep an HTTP message. */
const PARTS = ['raw', 'config', 'req', 'request', 'options'];

/** Whether a class instance is a request, a response, a socket or another stream, whose members hold what it carries. */
export function isSummarized(value: object): boolean {
  if (isMessage(value) || isStream(value) || isSocket(value)) return true;
  const raw = partOf(value, 'raw');
  return [raw, partOf(raw, 'req')].some(isMessage) || ['req', 'res'].every((key) => isMessage(partOf(value, key)));
}

export const isRequestOptions = (value: object): boolean =>
  typeof memberOf(value, 'method') === 'string' && partOf(value, 'headers') !== undefined;

/** Describes a request, response or stream without its headers, query and body. */
export function summarize(value: object): Fields {
  const parts = [value, ...PARTS.map((key) => readPart(value, key))];
  const find = (type: string, ...keys: readonly string[]): unknown =>
    parts.flatMap((part) => keys.map((key) => readOf(part, key))).find((each) => typeof each === type && each !== '');
  const method = find('string', 'method') as string | undefined;
  const url = find('string', 'originalUrl', 'url') ?? (method === undefined ? undefined : find('string', 'path'));
  const isPeer = isSocket(value);
  const summary = {
    type: method === undefined && url === undefined ? classOf(value) : undefined,
    method: method?.toUpperCase(),
    url: (url as string | undefined)?.split(/[?#]/, 1)[0],
    status: find('number', 'status', 'statusCode'),
    remoteAddress: readOf(isPeer ? value : readPart(value, 'socket'), 'remoteAddress'),
    remotePort: isPeer ? readOf(value, 'remotePort') : undefined,
  };
  return Object.fromEntries(Object.entries(summary).filter(([, member]) => member !== undefined));
}

/**
 * Recognizes an HTTP message by its shape. `instanceof` would load `node:http` and undici, and miss their imitations.
 */
const isMessage = (value: object | undefined): boolean =>
  Array.isArray(memberOf(value, 'rawHeaders')) ||
  (has(value, 'setHeader') && has(value, 'end')) ||
  (has(value, 'arrayBuffer') && 'bodyUsed' in (value ?? {}));

const isStream = (value: object | undefined): boolean => has(value, 'pipe') && has(value, 'on');

const isSettings = (value: object | undefined): boolean =>
  ['transformRequest', 'validateStatus'].some((key) => memberOf(value, key) !== undefined);

/** Whether a value is a socket or a WebSocket. */
const isSocket = (value: object): boolean =>
  has(value, 'setNoDelay') || (has(value, 'send') && 'bufferedAmount' in value);

/** Reads a member without running a getter, because the getters of an unknown class may have side effects. */
const memberOf = (value: object | undefined, key: string): unknown => value && peekMember(value, key);

const readOf = (value: object | undefined, key: string): unknown => value && readMember(value, key);

const has = (value: object | undefined, method: string): boolean => typeof memberOf(value, method) === 'function';

const asObject = (part: unknown): object | undefined => (typeof part === 'object' && part !== null ? part : undefined);

const partOf = (value: object | undefined, key: string): object | undefined => asObject(memberOf(value, key));

const readPart = (value: object, key: string): object | undefined => asObject(readMember(value, key));

function classOf(value: object): unknown {
  const name = memberOf(readMember(value, 'constructor') ?? undefined, 'name');
  return name === 'Object' ? undefined : name;
}
