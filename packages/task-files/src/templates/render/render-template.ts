import { decodeText, errorMessage } from '@steppe/domain';
import type { DataAnswer, DataReplies, DataRequest, TemplateData } from '@steppe/template';
import {
  bytesFromText,
  isTaskFunction,
  renderWithData,
  taskFunctions,
  Template,
  textFromBytes,
} from '@steppe/template';
import type { EncodedData, Rendered, RenderReply, RenderRequest } from './render-messages.js';
import { MAX_DEPENDENCIES, requestKey } from './render-messages.js';

/** Maximum length of a request for data, which is little more than a path or a name. */
const MAX_REQUEST_LENGTH = 4_200;
/** Maximum length of an error, which can quote values and ends up in a task event. */
const MAX_ERROR_LENGTH = 2_000;

/** Parses and renders a template. A template decides how long that takes, so agents call it in a separate process. */
export function renderTemplate(request: RenderRequest): RenderReply {
  try {
    const { delimiters, source } = request;
    return renderParsed(new Template(textOf(source), { delimiters, hasFunction: isTaskFunction }), request);
  } catch (error) {
    const secrets = [...request.data, ...request.otherData].flatMap(([key, data]) => secretsIn(key, data));
    const message = withoutSecrets(errorMessage(error), secrets);
    return { error: message.length > MAX_ERROR_LENGTH ? `${message.slice(0, MAX_ERROR_LENGTH)}...` : message };
  }
}

/** @throws the error of the template, which may quote secrets */
export function renderParsed(template: Template, request: RenderRequest): Rendered {
  const { deniedFunctions, env, files, interfaces, missingKey, nowMs } = request;
  const received = new ReceivedData(request);
  const { text, requests, missing } = renderWithData(template, {
    data: received,
    functions: (data) =>
      taskFunctions({ data, env, files, deniedFunctions, interfaces: () => interfaces, now: () => nowMs }),
    missingKey,
  });
  // Errors are ignored while data is missing, but this one would not go away.
  if (received.exceeded !== undefined) throw received.exceeded;
  return { content: text === undefined ? undefined : bytesFromText(text), requests, missing };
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
  readonly #request: RenderRequest;
  readonly #answers = new Map<string, DataAnswer<keyof DataReplies>>();

  constructor(request: RenderRequest) {
    this.#request = request;
  }

  read<R extends DataRequest>(request: R): DataAnswer<R['kind']> {
    const key = requestKey(request);
    const answer = this.#answers.get(key) ?? this.#decode(request, key);
    this.#answers.set(key, answer);
    // Each request is answered with the type that belongs to its kind.
    return answer as DataAnswer<R['kind']>;
  }

  #decode(request: DataRequest, key: string): DataAnswer<keyof DataReplies> {
    if (this.#answers.size === MAX_DEPENDENCIES) {
      this.exceeded = new Error(`template reads more than ${MAX_DEPENDENCIES} variables, services, keys and files`);
    } else if (key.length > MAX_REQUEST_LENGTH) {
      this.exceeded = new Error(`template reads data whose name is longer than ${MAX_REQUEST_LENGTH} characters`);
    }
    if (this.exceeded !== undefined) throw this.exceeded;
    const { data, hasConsul } = this.#request;
    const problem = problemOf(request, { hasConsul });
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

/** The values of variables and keys. */
function secretsIn(key: string, data: EncodedData): readonly string[] {
  const { kind } = JSON.parse(key) as DataRequest;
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
