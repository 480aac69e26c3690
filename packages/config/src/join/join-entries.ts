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
}

/** The entries of `retry_join` that name a provider, for the agent's roles. */
export const providerEntries = (
  config: AgentConfig,
): readonly { readonly place: string; readonly provider: string; readonly settings: JoinSettings }[] =>
  queriesOf(config).flatMap(({ place, query }) =>
    typeof query !== 'string' && query.kind === 'provider' ? [{ place, ...query }] : [],
  );

/** The key and the message of the first entry that cannot work. */
export function joinProblem(config: AgentConfig): readonly [string, string] | undefined {
  for (const { key, place, query } of queriesOf(config)) {
    const problem = key.endsWith('.retry_join') ? problemOf(query) : 'only retry_join takes exec= and provider=';
    if (problem !== undefined) return [key, `${place}: ${problem}`];
  }
  return undefined;
}

/** An unknown provider is no error here, because only the agent knows what its modules contribute. */
export function joinWarnings(config: AgentConfig): readonly string[] {
  return providerEntries(config).flatMap(({ place, provider, settings }) => {
    const schema = BUILT_IN_PROVIDERS.get(provider);
    if (schema === undefined) {
      const advice = 'The agent starts only if an extension contributes it; otherwise use exec=PROGRAM';
      return config.extension?.length ? [] : [`WARNING: ${place}: provider=${provider} is not built in. ${advice}.`];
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

function problemOf(query: JoinQuery | string): string | undefined {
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
  return Object.entries(lists).flatMap(([key, entries]) =>
    entries.flatMap((entry, index) =>
      isJoinQuery(entry) ? [{ key, place: `entry ${index + 1} of ${key}`, query: parseJoinQuery(entry) }] : [],
    ),
  );
}
