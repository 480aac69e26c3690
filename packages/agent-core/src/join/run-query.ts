import { joinQueryProblem, joinSecrets, parseJoinQuery, type JoinQuery } from '@steppe/config/internal';
import type { JoinProvider } from '@steppe/extension';
import { failureText } from '@steppe/extension/internal';
import type { Clock } from '@steppe/runtime';
import {
  captureProgram,
  raceDeadline,
  redactValues,
  withoutServiceVariables,
  type Environment,
} from '@steppe/runtime/internal';
import { decodeText } from '@steppe/values';
import { isIP, isIPv6 } from 'node:net';

interface QueryContext {
  readonly providers: ReadonlyMap<string, JoinProvider>;
  readonly environment: Environment;
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
}

const TIMEOUT_MS = 30_000;
const MAX_ADDRESSES = 1_000;
const MAX_ERROR_LENGTH = 1_000;

/** Looks up one entry of `retry_join`. @returns at least one address. @throws an `Error` without the entry's secrets */
export async function runQuery(entry: string, context: QueryContext): Promise<readonly string[]> {
  const query = parseJoinQuery(entry);
  const problem = joinQueryProblem(query);
  if (typeof query === 'string' || problem !== undefined) throw new Error(problem);
  const deadline = { clock: context.clock, timeoutMs: TIMEOUT_MS, signals: [context.signal] };
  const found = await raceDeadline(deadline, (signal) => discover(query, context, signal)).catch((error: unknown) => {
    const text = redactValues(failureText(error), joinSecrets(query));
    throw new Error(text.replace(/[\s\p{Cc}]+/gu, ' ').slice(0, MAX_ERROR_LENGTH));
  });
  if (found.length === 0) throw new Error('found no addresses');
  if (found.length > MAX_ADDRESSES) throw new Error(`found more than ${MAX_ADDRESSES} addresses`);
  const wrong = found.findIndex((text) => !isAddress(text));
  if (wrong !== -1) throw new Error(`result ${wrong + 1} is neither an IP address nor host:port`);
  return found;
}

async function discover(query: JoinQuery, context: QueryContext, signal: AbortSignal): Promise<readonly string[]> {
  if (query.kind === 'provider') {
    const provider = context.providers.get(query.provider);
    if (provider === undefined) throw new Error('the provider is unknown');
    return provider.discover(query.settings, { signal });
  }
  const env = withoutServiceVariables(context.environment);
  const { stdout, stderr, failure } = await captureProgram(query.program, query.args, {
    env,
    signal,
    timeoutMs: Number.POSITIVE_INFINITY,
    hasOwnGroup: true,
  });
  if (failure !== undefined) throw new Error(stderr === '' ? failure : `${failure}: ${stderr}`);
  return decodeText(stdout).match(/[^\s"]+/g) ?? [];
}

/** A name needs a port, or the words of a stray message would be sent to DNS. */
function isAddress(text: string): boolean {
  if (isIP(text) !== 0) return true;
  const [, ipv6, port] = /^(?:\[([^\]]+)\]|[\w.-]{1,253}):(\d{1,5})$/.exec(text) ?? [];
  return Number(port) >= 1 && Number(port) <= 65_535 && (ipv6 === undefined || isIPv6(ipv6));
}
