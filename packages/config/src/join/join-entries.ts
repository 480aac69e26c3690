import { similarWord } from '@steppe/values';
import type { AgentConfig } from '../schema/agent-schema.js';
import { BUILT_IN_PROVIDERS } from './built-in-providers.js';
import { isJoinQuery, parseJoinQuery, type JoinQuery, type JoinSettings } from './join-query.js';

interface ConfiguredQuery {
  readonly key: string;
  /** Names the entry without quoting it. */
  readonly place: string;
  /** The problem, if the entry is malformed. */
  readonly query: JoinQuery | string;
  /** Whether the role also has a plain address. It can join without this entry then, and so must start. */
  readonly hasFallback: boolean;
}

/** The entries of `retry_join` that name a provider, for the agent's roles. */
export const providerEntries = (
  config: AgentConfig,
): readonly (Omit<ConfiguredQuery, 'query'> & { readonly provider: string; readonly settings: JoinSettings })[] =>
  queriesOf(config).flatMap(({ query, ...entry }) =>
    typeof query !== 'string' && query.kind === 'provider' && entry.key.endsWith('.retry_join')
      ? [{ ...entry, ...query }]
      : [],
  );

/** The key and the message of the first entry that cannot work. */
export function joinProblem(config: AgentConfig): readonly [string, string] | undefined {
  for (const { key, place, query, hasFallback } of queriesOf(config)) {
    const problem = hasFallback ? undefined : entryProblem(key, query);
    if (problem !== undefined) return [key, `${place}: ${problem}`];
  }
  return undefined;
}

const entryProblem = (key: string, query: JoinQuery | string): string | undefined =>
  key.endsWith('.retry_join') ? joinQueryProblem(query) : 'only retry_join takes exec= and provider=';

export function joinWarnings(config: AgentConfig): readonly string[] {
  const malformed = queriesOf(config).flatMap(({ key, place, query, hasFallback }) => {
    const problem = hasFallback ? entryProblem(key, query) : undefined;
    return problem === undefined ? [] : [`WARNING: ${place} finds no servers: ${problem}.`];
  });
  return [...malformed, ...providerWarnings(config)];
}

/** An unknown provider is no error here, because only the agent knows what its modules contribute. */
function providerWarnings(config: AgentConfig): readonly string[] {
  return providerEntries(config).flatMap(({ place, provider, settings }) => {
    const schema = BUILT_IN_PROVIDERS.get(provider);
    if (schema === undefined) {
      const advice = 'Unless an extension contributes it, use exec=PROGRAM';
      return config.extension.length > 0 ? [] : [`WARNING: ${place}: provider=${provider} is not built in. ${advice}.`];
    }
    const unknown = unknownJoinKeys(settings, [...schema.publicKeys, ...schema.secretKeys]);
    return unknown.concat(schema.warning?.(settings) ?? []).map((text) => `WARNING: ${place}: ${text}.`);
  });
}

/** A warning for each setting that a provider does not read. */
export const unknownJoinKeys = (settings: JoinSettings, known: readonly string[]): readonly string[] =>
  Object.keys(settings)
    .filter((key) => !known.includes(key))
    .map((key) => {
      const similar = similarWord(key, known);
      return `the unknown key ${key} is ignored${similar === undefined ? '' : ` (did you mean ${similar}?)`}`;
    });

/** Why an entry cannot be looked up. */
export function joinQueryProblem(query: JoinQuery | string): string | undefined {
  if (typeof query === 'string') return query;
  return query.kind === 'exec' ? undefined : BUILT_IN_PROVIDERS.get(query.provider)?.problem(query.settings);
}

function queriesOf({ server, client }: AgentConfig): readonly ConfiguredQuery[] {
  const lists: Readonly<Record<string, readonly string[]>> = {
    ...(server.enabled && {
      'server.retry_join': server.retryJoin,
      'server.start_join': server.startJoin,
      'server.server_join.retry_join': server.serverJoin.retryJoin,
      'server.server_join.start_join': server.serverJoin.startJoin,
    }),
    ...(client.enabled && {
      'client.servers': client.servers,
      'client.server_join.retry_join': client.serverJoin.retryJoin,
    }),
  };
  const rolesWithAddress = new Set(
    Object.entries(lists).flatMap(([key, entries]) => (entries.every(isJoinQuery) ? [] : [roleOf(key)])),
  );
  return Object.entries(lists).flatMap(([key, entries]) =>
    entries.flatMap((entry, index) =>
      isJoinQuery(entry)
        ? [
            {
              key,
              place: `entry ${index + 1} of ${key}`,
              query: parseJoinQuery(entry),
              hasFallback: rolesWithAddress.has(roleOf(key)),
            },
          ]
        : [],
    ),
  );
}

const roleOf = (key: string): string => key.slice(0, key.indexOf('.'));
