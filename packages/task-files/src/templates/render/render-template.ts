import { decodeText, errorMessage } from '@steppe/domain';
import type { CatalogRequest, DataAnswer, DataReplies, DataRequest, TemplateData } from '@steppe/template';
import { bytesFromText, isTaskFunction, taskFunctions, Template, textFromBytes } from '@steppe/template';
import { stringsIn } from '../../calls/task-caller.js';
import type { CallRequest, Dependency, EncodedData, Rendered, RenderReply, RenderRequest } from './render-messages.js';
import { MAX_CALLS, MAX_DEPENDENCIES, requestKey } from './render-messages.js';

/** Maximum length of a request for data, which is little more than a path or a name. */
const MAX_REQUEST_LENGTH = 4_200;
/** Maximum length of an error, which can quote values and ends up in a task event. */
const MAX_ERROR_LENGTH = 2_000;

/** Parses and renders a template. A template decides how long that takes, so agents call it in a separate process. */
export function renderTemplate(request: RenderRequest): RenderReply {
  try {
    const { agentFunctions = [], delimiters, source } = request;
    const hasFunction = (name: string): boolean => isTaskFunction(name) || agentFunctions.includes(name);
    return renderParsed(new Template(textOf(source), { delimiters, hasFunction }), request);
  } catch (error) {
    const secrets = [...request.data, ...request.otherData].flatMap(([key, data]) => secretsIn(key, data));
    const message = withoutSecrets(errorMessage(error), [...secrets, ...(request.secretValues ?? [])]);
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
  let text = '';
  try {
    text = template.render({
      functions: taskFunctions({ ...context, catalog: (each) => data.catalog(each) }),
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

function textOf(source: RenderRequest['source']): string {
  if (typeof source === 'string') return source;
  // A byte order mark names the encoding. Other bytes stay as they are.
  const hasByteOrderMark = /^(efbbbf|fffe|feff)/.test(Buffer.from(source.subarray(0, 3)).toString('hex'));
  return hasByteOrderMark ? decodeText(source, { keepsLineEnds: true }) : textFromBytes(source);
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
  catalog(request: CatalogRequest): unknown {
    if (!this.#request.hasConsul) throw new Error('it needs Consul, which this node has not configured');
    const answer = this.#answer(request);
    return answer.state === 'known' ? answer.value : undefined;
  }

  #answer(request: DataRequest | CatalogRequest): DataAnswer<keyof DataReplies> {
    const key = requestKey(request);
    let answer = this.#answers.get(key);
    if (answer === undefined) {
      answer = this.#decode(request, key);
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

  #decode(request: DataRequest | CatalogRequest, key: string): DataAnswer<keyof DataReplies> {
    if (this.#answers.size === MAX_DEPENDENCIES) {
      this.exceeded = new Error(`template reads more than ${MAX_DEPENDENCIES} variables, services, keys and files`);
    } else if (key.length > MAX_REQUEST_LENGTH) {
      this.exceeded = new Error(`template reads data whose name is longer than ${MAX_REQUEST_LENGTH} characters`);
    }
    if (this.exceeded !== undefined) throw this.exceeded;
    const { data, hasConsul } = this.#request;
    const problem = request.kind === 'catalog' ? undefined : problemOf(request, { hasConsul });
    if (problem !== undefined) throw new Error(problem);
    if (request.kind === 'key' && !hasConsul) return { state: 'known', value: undefined };
    const encoded = data.get(key);
    return encoded === undefined ? { state: 'pending' } : { state: 'known', value: decoded(encoded) };
  }
}

const decoded = (data: EncodedData): unknown =>
  typeof data === 'string' ? ((JSON.parse(data) as unknown) ?? undefined) : textFromBytes(data);

/** Why data can never be read on this node; `undefined` if it can. */
function problemOf(request: DataRequest, { hasConsul }: { readonly hasConsul: boolean }): string | undefined {
  switch (request.kind) {
    case 'key':
      return hasConsul || !request.waits ? undefined : withoutConsul(request.key);
    case 'keys':
      return hasConsul ? undefined : withoutConsul(request.prefix);
    case 'secret':
    case 'secrets':
      return `secret ${JSON.stringify(request.path)} needs Vault, which this node has not configured`;
    default:
      return undefined;
  }
}

const withoutConsul = (key: string): string =>
  `key ${JSON.stringify(key)} needs Consul, which this node has not configured`;

/** The values of variables and keys, and the results of calls. */
function secretsIn(key: string, data: EncodedData): readonly string[] {
  const { kind } = JSON.parse(key) as Dependency;
  if (kind === 'call') return stringsIn(decoded(data));
  if (kind === 'variable') return Object.values((decoded(data) as DataReplies['variable'])?.items ?? {});
  if (kind === 'keys') return (decoded(data) as DataReplies['keys']).map(({ value }) => value);
  return kind === 'key' ? [(decoded(data) as DataReplies['key']) ?? ''] : [];
}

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
