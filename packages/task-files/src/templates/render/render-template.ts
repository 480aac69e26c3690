import {
  bytesFromText,
  isTaskFunction,
  taskFunctions,
  Template,
  textFromBytes,
  type CaRequest,
  type CatalogRequest,
  type DataAnswer,
  type DataReplies,
  type DataRequest,
  type TemplateData,
} from '@steppe/template';
import { decodeText, errorMessage } from '@steppe/values';
import { hasByteOrderMark, parseExactJson } from '@steppe/values/internal';
import { stringsIn } from '../../calls/task-caller.js';
import {
  isWrite,
  MAX_CALLS,
  MAX_DEPENDENCIES,
  requestKey,
  type CallRequest,
  type Dependency,
  type EncodedData,
  type Rendered,
  type RenderReply,
  type RenderRequest,
} from './render-messages.js';

/** Maximum length of a request for data, which is little more than a path or a name. */
const MAX_REQUEST_LENGTH = 4_200;
/** A write to Vault can contain a certificate request, or a text to encrypt. */
const MAX_WRITE_LENGTH = 65_536;
/** Maximum length of an error, which can quote values and ends up in a task event. */
const MAX_ERROR_LENGTH = 2_000;

/** Parses and renders a template. A template decides how long that takes, so agents call it in a separate process. */
export function renderTemplate(request: RenderRequest): RenderReply {
  try {
    const { agentFunctions = [], delimiters, source } = request;
    const hasFunction = (name: string): boolean => isTaskFunction(name) || agentFunctions.includes(name);
    return renderParsed(new Template(decodeSource(source), { delimiters, hasFunction }), request);
  } catch (error) {
    const message = redacted(errorMessage(error), request);
    return { error: message.length > MAX_ERROR_LENGTH ? `${message.slice(0, MAX_ERROR_LENGTH)}...` : message };
  }
}

/** @throws the error of the template, which may quote secrets */
export function renderParsed(template: Template, request: RenderRequest): Rendered {
  const { agentFunctions = [], deniedFunctions, env, files, interfaces, missingKey, nowMs } = request;
  const data = new ReceivedData(request);
  const jsonFunctions = Object.fromEntries(
    agentFunctions.map((name) => [name, (args: readonly unknown[]) => data.call({ kind: 'call', name, args })]),
  );
  const context = { data, env, files, deniedFunctions, jsonFunctions, interfaces: () => interfaces, now: () => nowMs };
  const { missing, requests } = data;
  const readConsul = data.readConsul.bind(data);
  let text = '';
  try {
    text = template.render({
      functions: taskFunctions({ ...context, catalog: readConsul, ca: readConsul }),
      missingKey,
    });
  } catch (error) {
    // While data is missing, the template runs with empty values only to find out what else it needs.
    if (missing.length === 0) throw error;
  }
  // Unlike other errors, this one would not go away.
  if (data.exceeded !== undefined) throw data.exceeded;
  return { content: missing.length === 0 ? bytesFromText(text) : undefined, requests, missing };
}

function decodeSource(source: RenderRequest['source']): string {
  if (typeof source === 'string') return source;
  // A byte order mark names the encoding. Other bytes stay as they are.
  return hasByteOrderMark(source) ? decodeText(source, { keepsLineEnds: true }) : textFromBytes(source);
}

/** Answers the requests of one rendering from the data that came with it. */
class ReceivedData implements TemplateData {
  /** The limit that the requests have exceeded. */
  exceeded: Error | undefined;
  /** The distinct requests, in order of first use. */
  readonly requests: Dependency[] = [];
  readonly missing: Dependency[] = [];
  readonly #request: RenderRequest;
  readonly #results = new Map<string, unknown>();
  readonly #answers = new Map<string, DataAnswer<keyof DataReplies>>();

  constructor(request: RenderRequest) {
    this.#request = request;
  }

  read<R extends DataRequest>(request: R): DataAnswer<R['kind']> {
    // Each request is answered with the type that belongs to its kind.
    return this.#answer(request) as DataAnswer<R['kind']>;
  }

  /** @returns `undefined` until the data has arrived */
  readConsul(request: CatalogRequest | CaRequest): unknown {
    if (!this.#request.hasConsul) throw new Error('it needs Consul, which this node has not configured');
    const answer = this.#answer(request);
    return answer.state === 'known' ? answer.value : undefined;
  }

  #answer(request: Exclude<Dependency, CallRequest>): DataAnswer<keyof DataReplies> {
    const key = requestKey(request);
    let answer = this.#answers.get(key);
    if (answer === undefined) {
      answer = this.#decode(request, key);
      // The values may stand in for data that is missing, and Vault must not get those.
      if (answer.state === 'pending' && this.missing.length > 0 && isWrite(request)) return answer;
      this.#answers.set(key, answer);
      this.#record(request, answer.state === 'pending');
    }
    return answer;
  }

  /** @returns `undefined` until the result has arrived */
  call(request: CallRequest): unknown {
    const key = requestKey(request);
    if (this.#results.has(key)) return this.#results.get(key);
    const encoded = this.#request.data.get(key);
    // The arguments may stand in for data that is missing, and an extension must not be called with those.
    if (encoded === undefined && this.missing.length > 0) return undefined;
    if (this.#results.size === MAX_CALLS) {
      this.exceeded = new Error(`template makes more than ${MAX_CALLS} calls to secret providers and extensions`);
    } else if (key.length > MAX_REQUEST_LENGTH) {
      this.exceeded = new Error(`the arguments of ${request.name} are longer than about 4 KiB`);
    }
    if (this.exceeded !== undefined) throw this.exceeded;
    this.#results.set(key, encoded === undefined ? undefined : decoded(encoded));
    this.#record(request, encoded === undefined);
    return this.#results.get(key);
  }

  #record(request: Dependency, isMissing: boolean): void {
    this.requests.push(request);
    if (isMissing) this.missing.push(request);
  }

  #decode(request: Exclude<Dependency, CallRequest>, key: string): DataAnswer<keyof DataReplies> {
    if (this.#answers.size === MAX_DEPENDENCIES) {
      this.exceeded = new Error(`template reads more than ${MAX_DEPENDENCIES} variables, services, keys and files`);
    } else if ((request.kind === 'secret' ? request.path : key).length > MAX_REQUEST_LENGTH) {
      this.exceeded = new Error(`template reads data whose name is longer than ${MAX_REQUEST_LENGTH} characters`);
    } else if (key.length > MAX_WRITE_LENGTH) {
      this.exceeded = new Error('template writes more than 64 KiB to Vault in one call');
    }
    if (this.exceeded !== undefined) throw this.exceeded;
    const { data, hasConsul, hasVault = false } = this.#request;
    if (!hasVault && (request.kind === 'secret' || request.kind === 'secrets')) {
      throw new Error(`secret ${JSON.stringify(request.path)} needs Vault, which this node has not configured`);
    }
    const problem = problemOf(request, { hasConsul });
    if (problem !== undefined) throw new Error(problem);
    if (request.kind === 'key' && this.#request.hasLostConsul === true) throw new Error(withoutConsul(request.key));
    if (request.kind === 'key' && !hasConsul) return { state: 'known', value: undefined };
    const encoded = data.get(key);
    if (encoded === undefined) return { state: 'pending' };
    return { state: 'known', value: decoded(encoded, request.kind === 'secret' ? parseExactJson : JSON.parse) };
  }
}

const decoded = (data: EncodedData, parse: (json: string) => unknown = JSON.parse): unknown =>
  typeof data === 'string' ? (parse(data) ?? undefined) : textFromBytes(data);

/** Why data can never be read on this node; `undefined` if it can. */
function problemOf(request: Dependency, { hasConsul }: { readonly hasConsul: boolean }): string | undefined {
  switch (request.kind) {
    case 'key':
      return hasConsul || !request.waits ? undefined : withoutConsul(request.key);
    case 'service':
    case 'services': {
      const isPlain = request.parameters === undefined && !('isConnect' in request);
      return hasConsul || isPlain ? undefined : 'the query needs Consul, which this node has not configured';
    }
    case 'keys':
      return hasConsul ? undefined : withoutConsul(request.prefix);
    default:
      return undefined;
  }
}

const withoutConsul = (key: string): string =>
  `key ${JSON.stringify(key)} needs Consul, which this node has not configured`;

/** Removes from an error what it may quote of the data of a rendering. */
function redacted(message: string, { data, otherData, secretValues = [] }: RenderRequest): string {
  const all = [...data, ...otherData];
  const readsSecrets = all.some(([key]) => ['secret', 'ca'].includes((JSON.parse(key) as Dependency).kind));
  const text = withoutWrittenValues(readsSecrets ? withoutQuotedInput(message) : message);
  return withoutSecrets(text, [...all.flatMap(([key, value]) => secretsIn(key, value)), ...secretValues]);
}

/** The values of variables, keys, certificates and Vault secrets, and the results of calls. */
function secretsIn(key: string, data: EncodedData): readonly string[] {
  const request = JSON.parse(key) as Dependency;
  if (request.kind === 'secret') return [...Object.values(request.values), ...scalarsIn(decoded(data, parseExactJson))];
  const { kind } = request;
  if (kind === 'call' || kind === 'ca') return stringsIn(decoded(data));
  if (kind === 'variable') return Object.values((decoded(data) as DataReplies['variable'])?.items ?? {});
  if (kind === 'keys') return (decoded(data) as DataReplies['keys']).map(({ value }) => value);
  return kind === 'key' ? [(decoded(data) as DataReplies['key']) ?? ''] : [];
}

/** The strings and numbers in a JSON value, without the keys. */
function scalarsIn(value: unknown): readonly string[] {
  if (typeof value === 'string' || typeof value === 'number') return [`${value}`.trim()];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(scalarsIn) : [];
}

/**
 * An error quotes the failed call, and with it the literal values of a write. A malformed call never becomes a request,
 * so they are found by their position.
 */
function withoutWrittenValues(message: string): string {
  const start = message.indexOf('at <');
  const call = start === -1 ? null : /\b(?:secret|pkiCert) (?:"[^"]*"|\S+) (?=["`($.])/.exec(message.slice(start));
  if (call === null) return message;
  const from = start + call.index + call[0].length;
  const to = message.indexOf('>: ', from);
  return to === -1 ? message : `${message.slice(0, from)}[redacted]${message.slice(to)}`;
}

/** A function that fails may quote a part of a secret, or a decoded one, which no search would find. */
const withoutQuotedInput = (message: string): string =>
  message.replace(/error calling \w+: .*/s, (failure) => failure.replace(/["'].*["']/s, '"[redacted]"'));

/** Redacts secrets that an error message may quote. */
function withoutSecrets(message: string, secrets: readonly string[]): string {
  let clean = message;
  for (const secret of secrets.filter(({ length }) => length >= 4).toSorted((a, b) => b.length - a.length)) {
    for (const form of new Set([secret, JSON.stringify(secret).slice(1, -1)])) {
      clean = clean.replaceAll(form, '[redacted]');
    }
  }
  return clean;
}
