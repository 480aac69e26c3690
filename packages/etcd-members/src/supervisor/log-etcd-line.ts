import { decodeValue, JSON_OBJECT, lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { LogFields, Logger, RecordLevel } from '@steppe/runtime';
import * as v from 'valibot';

/** Overrides for messages that etcd logs at a misleading level. Patterns match `<message>: <error>`. */
const LEVELS: readonly (readonly [RegExp, RecordLevel])[] = [
  // The sockets are in a private directory.
  [/^serving client traffic insecurely/, 'debug'],
  [/^Running http and grpc server on single port/, 'debug'],
  [/^simple token is not cryptographically signed/, 'debug'],
  [/^established TCP streaming connection/, 'info'],
  // etcd 3.7 logs this for each listener when it is stopped.
  [/^setting up serving from embedded etcd failed.*(?:closed|stopped)/, 'debug'],
  // Servers revoke leases that may already have expired.
  [/^failed to (apply request|revoke lease): lease not found$/, 'debug'],
];
const KNOWN: Readonly<Record<string, RecordLevel>> = {
  debug: 'debug',
  info: 'info',
  warn: 'warn',
  error: 'error',
  panic: 'error',
  dpanic: 'error',
  fatal: 'error',
};
/** etcd packages that log every step at info level, about ninety lines per start. */
const VERBOSE_PACKAGES = /^(?:rafthttp|raft|embed|etcdmain|fileutil|flags|traceutil|api|wal|snap|mvcc)\//;
/** Messages from those packages that stay at info level. */
const LEADER_CHANGES = /elected leader|lost leader/;
const STRUCTURAL = new Set(['level', 'ts', 'msg', 'stacktrace']);

const ENTRY = v.object({
  msg: lenient.text,
  level: lenient.text,
  caller: lenient.text,
  error: v.optional(lenient.text),
});

/** Forwards a line of etcd's log to the agent's logger, with its level and fields. */
export function logEtcdLine(line: string, logger: Logger): void {
  const entry = tryDecodeJson(JSON_OBJECT, line);
  if (entry === undefined) {
    // etcd's gRPC library writes these lines when a client disconnects.
    if (/^(?:INFO|WARNING): .*\[core\]/.test(line)) logger.debug(line);
    else if (/^(?:panic|fatal error):/.test(line)) logger.error(line);
    else if (line.trim() !== '') logger.info(line);
    return;
  }
  const { msg: message, level: stated, caller, error } = decodeValue(ENTRY, entry);
  const text = error === undefined ? message : `${message}: ${error}`;
  const known = LEVELS.find(([pattern]) => pattern.test(text))?.[1] ?? KNOWN[stated] ?? 'info';
  const isRoutine = known === 'info' && VERBOSE_PACKAGES.test(caller) && !LEADER_CHANGES.test(message);
  const level = isRoutine ? 'debug' : known;
  const fields: LogFields = Object.fromEntries(Object.entries(entry).filter(([name]) => !STRUCTURAL.has(name)));
  logger[level](message, fields);
}
