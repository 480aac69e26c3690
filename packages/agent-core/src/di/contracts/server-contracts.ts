import type { AclResource, Authenticator, EventSubscriber } from '@steppe/extension';
import { placementRuleContract } from '@steppe/extension/internal';
import { errorMessage } from '@steppe/values';
import { contract as is, type Contract, isObject } from '@steppe/values/internal';

/** The contracts of what extends the server role, by the id of the token. Workers lack its packages, and so some types. */
export function serverContracts(): Readonly<Record<string, Contract>> {
  const [number, texts] = [is.optional(is.number), is.optional(is.list(is.text))];
  const decision = is.object({ refusals: texts, warnings: texts, job: is.optional(is.object({})) }, { exact: true });
  const principal = is.object({ name: is.text, policies: texts, roles: texts, expiresAtMs: number }, { exact: true });
  const refusal = is.object({ refuse: is.text });
  const event = is.object({
    Topic: is.text,
    Type: is.text,
    Key: is.text,
    Namespace: is.text,
    FilterKeys: is.depending((keys) => (keys === null ? is.anything : is.list(is.text))),
    Index: is.number,
    Payload: is.valid('an object', (payload) => typeof payload === 'object' && payload !== null),
  });
  const match = is.object({ kind: is.text, id: is.text, scope: is.list(is.text) });
  const admission = is.object({
    name: is.text,
    order: number,
    timeoutMs: number,
    admit: is.eitherMethod(is.optional(decision)),
  });
  return {
    '@steppe/extension/JobAdmission': admission,
    '@steppe/extension/Authenticator': is.object<Authenticator>({
      name: is.text,
      order: number,
      authenticate: is.eitherMethod(
        is.optional(
          is.depending((result) => (isObject(result) && result['refuse'] !== undefined ? refusal : principal)),
        ),
      ),
    }),
    '@steppe/extension/AclResource': is.object<AclResource>({
      name: is.text,
      capabilities: is.list(is.text),
      policies: is.optional(is.record(is.list(is.text))),
    }),
    '@steppe/extension/EventSubscriber': is.object<EventSubscriber>({
      name: is.text,
      topics: is.list(is.text),
      timeoutMs: number,
      handle: is.eitherMethod(is.anything),
      handleGap: is.optional(is.eitherMethod(is.anything)),
    }),
    '@steppe/extension/PlacementRule': placementRuleContract(),
    '@steppe/scheduler/SchedulerContribution': is.object({ type: is.text, process: is.asyncMethod() }),
    '@steppe/state/StateTable': table(),
    '@steppe/agent/EventSource': is.object({
      table: is.text,
      observe: is.optional(is.callable),
      written: is.method(is.list(event)),
      deleted: is.method(is.optional(event)),
    }),
    '@steppe/agent/SearchContext': is.object({
      name: is.text,
      table: is.object({ name: is.text }),
      isOpen: is.method(is.flag),
      ids: is.method(is.iterable(is.text)),
      names: is.optional(is.method(is.iterable(is.list(match)))),
    }),
  };
}

function table(): Contract {
  // Storage holds UTF-8, in which half of a surrogate pair becomes another character.
  const stored = is.valid('a well-formed string', (text) => typeof text === 'string' && !/\p{Cs}/u.test(text));
  const row = is.object({});
  const values = is.depending((value) => (Array.isArray(value) ? is.list(is.text) : is.optional(is.text)));
  const check = is.intercepted((call, args, { subject }) => {
    try {
      return call(...args);
    } catch (error) {
      throw is.violation({ subject: `${subject}:`, path: '' }, errorMessage(error));
    }
  });
  const declared = is.object({
    name: is.text,
    key: is.method(stored),
    codec: is.object({
      check: is.optional(check),
      encode: is.method(stored),
      decode: is.method(row),
      decodeChanges: is.optional(is.method(row)),
    }),
    indexes: is.record(is.object({ values: is.method(values), unique: is.optional(is.flag) })),
    writeIndex: is.optional(is.text),
    indexedPart: is.optional(is.text),
    isComplete: is.optional(is.method(is.flag)),
    placeholder: is.optional(is.method(is.optional(row))),
  });
  // Programs that compose an agent themselves bind the built-in tables too.
  return is.depending((value) => (isObject(value) && value['isBuiltIn'] === true ? is.anything : declared));
}
