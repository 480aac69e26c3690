import type { Acl } from '@steppe/acl';
import { VARIABLE_WIRE, type Variable, type VariableKey } from '@steppe/domain';
import { encodeVariable, type VariableMetadata } from '@steppe/domain/internal';
import { bytes, empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { JSON_HEADERS, namespaceOf } from '@steppe/http/internal';
import {
  readVariable,
  variableMetadata,
  type StateReads,
  type VariableLocks,
  type VariableObstacle,
  type Variables,
} from '@steppe/region/internal';
import type { WatchTarget } from '@steppe/state';
import { listSteps, variableKey, VARIABLES, type VariableRow } from '@steppe/state/internal';
import { encodeJson } from '@steppe/values';
import type { HandlersOf } from '../resource.js';
import { ROW_TEXTS } from '../shared/cached-view.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { MANAGE } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readRows } from '../shared/scheduling-reads.js';
import { listed, onlyRows } from '../shared/watch-targets.js';
import {
  DESTROY_VARIABLE,
  LIST_VARIABLE,
  LOCK_BODY,
  READ_VARIABLE,
  VARIABLE_BODY,
  WRITE_VARIABLE,
  type VARIABLES_API,
  type WriteParameters,
} from './contract.js';
import { VARIABLE_ERRORS, variableError } from './errors.js';

interface VariableHandlersDeps {
  readonly reads: StateReads;
  readonly variables: Variables;
  readonly locks: VariableLocks;
}

const listedView = ROW_TEXTS.cachedByFlags((row: VariableRow, { maySeeLocks }: { readonly maySeeLocks: boolean }) =>
  encodeVariable({ ...variableMetadata(row), lock: maySeeLocks ? row.lock : undefined }),
);

export class VariableHandlers implements HandlersOf<typeof VARIABLES_API> {
  readonly #deps: VariableHandlersDeps;

  constructor(deps: VariableHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    const { common, query } = request;
    const { workload } = await request.caller();
    const acl = await request.permissions();
    const mayList = LIST_VARIABLE.predicate(request, acl);
    const namespace = namespaceOf(query);
    const prefix = namespace === '*' ? '' : variableKey({ namespace, path: common.prefix });
    const hasPrefix = ({ path }: VariableRow): boolean => path.startsWith(common.prefix);
    const target =
      namespace === '*' && common.prefix !== ''
        ? inAnyNamespace(common.prefix)
        : listed(VARIABLES, namespace, common.prefix === '' ? '' : prefix);
    const read = await readRows(this.#deps.reads, request, [target]);
    const redact = lockFilter(request, acl);
    const page = listSteps(
      read.value,
      VARIABLES,
      { ...listQuery(common), prefix },
      {
        where: (row) => hasPrefix(row) && mayList({ namespace: row.namespace, path: row.path, claim: workload }),
        view: (row, fields) => {
          // A filter could otherwise guess the ID of a lock, one character at a time.
          const metadata = encodeVariable(redact(variableMetadata(row)));
          // Nomad's filters have to name the fields in this way.
          return fields.has('VariableMetadata') ? { ...metadata, VariableMetadata: metadata } : metadata;
        },
      },
    );
    const shown = shownAs(page, listedView({ maySeeLocks: MANAGE.predicate(request, acl)() }));
    const reply = await jsonList(request, read, shown);
    if (workload === undefined || common.prefix === '' || namespace === '*') return reply;
    // Only the permissions decide, because the header must not reveal that hidden variables exist.
    const isListable = [common.prefix, `${common.prefix}/`].some((path) =>
      mayList({ namespace, path, claim: workload }),
    );
    return isListable ? reply : { ...reply, headers: { ...reply.headers, 'X-Steppe-Filtered': 'true' } };
  }

  async read(request: ApiRequest): Promise<Reply> {
    const variable = keyOf(request);
    const { workload } = await request.caller();
    await READ_VARIABLE.authorize(request, { ...variable, claim: workload });
    const key = variableKey(variable);
    const read = await readRows(this.#deps.reads, request, [{ table: VARIABLES, key }]);
    const row = read.value.get(VARIABLES, key);
    if (row === undefined) {
      const { status, text } = VARIABLE_ERRORS.VARIABLE_UNKNOWN;
      // With the index, the caller can wait until the variable exists.
      return bytes(text, { 'Content-Type': 'text/plain; charset=utf-8', ...readHeaders(read) }, status);
    }
    // The token may have changed during the wait.
    const { acl } = await request.caller();
    return json(encodeVariable(lockFilter(request, acl)(readVariable(read.value, row))), readHeaders(read));
  }

  async write(request: ApiRequest<WriteParameters>): Promise<Reply> {
    const given = await VARIABLE_BODY.read(request);
    const variable = { ...keyOf(request), ...(given.namespace === '' ? {} : { namespace: given.namespace }) };
    await WRITE_VARIABLE.authorize(request, variable);
    const { checkIndex, lockOperation } = request.parameters;
    if (lockOperation === 'lock-renew') {
      return json(encodeVariable(this.#deps.locks.renew(variable, given.lock?.id ?? '')));
    }
    const outcome = await this.#change({ ...given, ...variable }, { checkIndex, lockOperation });
    if (outcome.kind !== 'done') return this.#replyWithConflict(request, variable, outcome);
    // Nomad: the answer to a release has no items.
    const { items, ...metadata } = outcome.value;
    return json(
      encodeVariable(lockOperation === 'lock-release' ? metadata : { ...metadata, items }),
      indexHeader(outcome.index),
    );
  }

  #change(given: Variable, { checkIndex, lockOperation }: WriteParameters) {
    const { lock = NO_LOCK, items } = given;
    switch (lockOperation) {
      case 'lock-acquire':
        return this.#deps.locks.acquire({ ...given, lock });
      case 'lock-release':
        if (Object.keys(items).length > 0) throw variableError('VARIABLE_RELEASE_INVALID');
        return this.#deps.locks.release(given, lock.id);
      default:
        if (lock.id === '' && lock !== NO_LOCK) throw variableError('VARIABLE_LOCK_UNEXPECTED');
        return this.#deps.variables.put(given, { checkIndex, lockId: lock.id });
    }
  }

  async delete(request: ApiRequest<WriteParameters>): Promise<Reply> {
    const variable = keyOf(request);
    await DESTROY_VARIABLE.authorize(request, variable);
    const lock = (await LOCK_BODY.read(request)) ?? NO_LOCK;
    const { checkIndex } = request.parameters;
    const outcome = await this.#deps.variables.delete(variable, { checkIndex, lockId: lock.id });
    if (outcome.kind !== 'done') return this.#replyWithConflict(request, variable, outcome);
    return empty(204, indexHeader(outcome.index));
  }

  /** Nomad: a conflict tells callers who may read the variable what is in it now. */
  async #replyWithConflict(request: ApiRequest, variable: VariableKey, obstacle: VariableObstacle): Promise<Reply> {
    const current = obstacle.kind === 'changed' ? obstacle.current : undefined;
    const shown = current ?? { ...VARIABLE_WIRE.empty, ...variable };
    const { acl, workload } = await request.caller();
    const mayRead = READ_VARIABLE.predicate(request, acl)({ ...variable, claim: workload });
    const body = encodeJson(encodeVariable(lockFilter(request, acl)(mayRead ? shown : { ...shown, items: {} })));
    return bytes(body, { ...JSON_HEADERS, ...indexHeader(shown.modifyIndex) }, 409);
  }
}

const NO_LOCK = { id: '', ttlMs: 0, delayMs: 0 };

const keyOf = ({ query, path }: ApiRequest): VariableKey => ({
  namespace: namespaceOf(query),
  path: path['path'] ?? '',
});

/** The id of a lock is the right to it, so only management tokens see it. */
function lockFilter(request: ApiRequest, acl: Acl): <T extends VariableMetadata>(variable: T) => T {
  const maySeeLocks = MANAGE.predicate(request, acl)();
  return (variable) => (maySeeLocks ? variable : { ...variable, lock: undefined });
}

const indexHeader = (index: number) => ({ 'X-Nomad-Index': `${index}` });

/** The store keeps the predicate, which therefore must not be a closure of the request. */
const inAnyNamespace = (prefix: string): WatchTarget<VariableRow> => ({
  table: VARIABLES,
  mattersName: `path ${prefix}`,
  matters: onlyRows(({ path }) => path.startsWith(prefix)),
});
