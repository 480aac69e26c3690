import {
  encodeAuthMethod,
  encodeAuthMethodStub,
  encodeBindingRule,
  encodeBindingRuleStub,
  type AuthMethodChange,
  type BindingRuleChange,
} from '@steppe/domain/internal';
import { empty, json, type ApiRequest, type Reply } from '@steppe/http';
import type { AuthMethods, BindingRules, StateReads, Written } from '@steppe/region/internal';
import { AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { writeHeaders } from '../acl/write-headers.js';
import type { HandlersOf } from '../resource.js';
import { hashParameter } from '../shared/hash-parameter.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import { METHOD_BODY, RULE_BODY, type AUTH_METHODS_API } from './contract.js';
import { authMethodError } from './errors.js';

interface AuthMethodHandlersDeps {
  readonly reads: StateReads;
  readonly methods: AuthMethods;
  readonly rules: BindingRules;
}

export class AuthMethodHandlers implements HandlersOf<typeof AUTH_METHODS_API> {
  readonly #deps: AuthMethodHandlersDeps;

  constructor(deps: AuthMethodHandlersDeps) {
    this.#deps = deps;
  }

  async listMethods(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: AUTH_METHODS }]);
    return json(read.value.rows(AUTH_METHODS).map(encodeAuthMethodStub), readHeaders(read));
  }

  async readMethod(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: AUTH_METHODS, key: nameOf(request) }]);
    const method = read.value.get(AUTH_METHODS, nameOf(request));
    if (method === undefined) throw authMethodError('ACL_AUTH_METHOD_UNKNOWN');
    return json(encodeAuthMethod(method), readHeaders(read));
  }

  async createMethod(request: ApiRequest): Promise<Reply> {
    return this.#writeMethod(await METHOD_BODY.read(request));
  }

  async updateMethod(request: ApiRequest): Promise<Reply> {
    const change = await METHOD_BODY.read(request);
    if (change.name !== nameOf(request)) throw authMethodError('ACL_AUTH_METHOD_NAME_MISMATCH');
    return this.#writeMethod(change, hashParameter(request.query));
  }

  async deleteMethod(request: ApiRequest): Promise<Reply> {
    const { index } = await this.#deps.methods.delete(nameOf(request));
    return empty(200, writeHeaders(index));
  }

  async listRules(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: BINDING_RULES }]);
    return json(read.value.rows(BINDING_RULES).map(encodeBindingRuleStub), readHeaders(read));
  }

  async readRule(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: BINDING_RULES, key: idOf(request) }]);
    const rule = read.value.get(BINDING_RULES, idOf(request));
    if (rule === undefined) throw authMethodError('ACL_BINDING_RULE_UNKNOWN');
    return json(encodeBindingRule(rule), readHeaders(read));
  }

  async createRule(request: ApiRequest): Promise<Reply> {
    return this.#writeRule(await RULE_BODY.read(request));
  }

  async updateRule(request: ApiRequest): Promise<Reply> {
    const change = await RULE_BODY.read(request);
    if (change.id !== '' && change.id !== idOf(request)) throw authMethodError('ACL_BINDING_RULE_ID_MISMATCH');
    return this.#writeRule({ ...change, id: idOf(request) }, hashParameter(request.query));
  }

  async deleteRule(request: ApiRequest): Promise<Reply> {
    const { index } = await this.#deps.rules.delete(idOf(request));
    return empty(200, writeHeaders(index));
  }

  async #writeMethod(change: AuthMethodChange, hash?: string): Promise<Reply> {
    return writeReply(await this.#deps.methods.upsert(change, hash), encodeAuthMethod);
  }

  async #writeRule(change: BindingRuleChange, hash?: string): Promise<Reply> {
    return writeReply(await this.#deps.rules.upsert(change, hash), encodeBindingRule);
  }
}

const writeReply = <T>({ index, value, warnings }: Written<T>, encode: (value: T) => object): Reply =>
  json({ ...encode(value), ...(warnings.length > 0 && { Warnings: warnings }) }, writeHeaders(index));

const nameOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['name'] ?? '';
const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['id'] ?? '';
