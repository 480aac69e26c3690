import { token } from '@steppe/runtime/di';

/** Contribution point: finds servers for the entries `provider=NAME KEY=VALUE …` of `retry_join`. The key is the name. */
export interface JoinProvider {
  /** Up to 31 lower-case letters, digits, `-` and `_`. */
  readonly name: string;
  /** The keys that it reads. The agent warns of others at its first search. Default: no warnings. */
  readonly keys?: readonly string[];
  /**
   * Called again and again while the agent reaches no server. An error is logged without the values of `settings`.
   * @param settings - the pairs of the entry, except `provider` and those with empty values
   * @param call - its signal aborts after 30 seconds, and when the agent stops
   * @returns IP addresses, or `host:port`
   */
  discover(
    settings: Readonly<Record<string, string>>,
    call: { readonly signal: AbortSignal },
  ): readonly string[] | Promise<readonly string[]>;
}
export const JoinProvider = token<JoinProvider>('@steppe/extension/JoinProvider');
