import { apiError, type AgentName, type Query } from '@steppe/http';
import { FLAG, TEXT } from '@steppe/http/schema';
import { validateServiceName } from '@steppe/log-stream/internal';
import { parseLogLevel, type LogLevel } from '@steppe/runtime';
import { errorMessage, goQuote, parseGoBool, parseGoDuration } from '@steppe/values';
import { agentError } from '../../routes/errors.js';
import { LOG_LEVEL } from '../../routes/schemas/agent.js';
import { targetQuery } from '../../routes/target-query.js';

const PLAIN = { plain: { ...FLAG, description: 'Whether to send the log as text, without frames.' } };

/** What {@link parseMonitor} reads. */
export const MONITOR_QUERY = {
  log_level: { ...LOG_LEVEL, description: 'Lowest level. Default: `info`.' },
  log_json: { ...FLAG, description: 'Whether lines are JSON objects.' },
  log_include_location: { ...FLAG, description: 'Whether lines include their source location.' },
  ...PLAIN,
};

/** What {@link parseExport} reads. */
export const EXPORT_QUERY = {
  on_disk: { ...FLAG, description: 'Whether to read the log file of the agent.' },
  service_name: { ...TEXT, description: 'Reads the system journal of this service instead, such as `nomad`.' },
  logs_since: { ...TEXT, description: 'Age of the oldest line in the journal. Default: `72h`.' },
  follow: { ...FLAG, description: 'Whether to wait for new lines in the journal.' },
  ...PLAIN,
};

const DEFAULT_SINCE = '72h';

/** Parses the parameters of a live log, in the same order as Nomad. */
export function parseMonitor(query: Query) {
  const level = parseLevel(query.get('log_level'));
  const json = parseOption(query, 'log_json', 'log json');
  const plain = parseOption(query, 'plain', 'plain');
  const location = parseOption(query, 'log_include_location', 'log_include_location');
  return { level, json, plain, location, target: parseTarget(query) };
}

/** Parses the parameters of a past log, in the same order as Nomad. */
export function parseExport(query: Query) {
  const onDisk = parseExportOption(query, 'on_disk', 'on-disk');
  const follow = parseExportOption(query, 'follow', 'follow');
  const plain = parseExportOption(query, 'plain', 'plain');
  const sinceNanoseconds = parseSince(query.get('logs_since'));
  const target = parseTarget(query);
  const serviceName = query.get('service_name');
  if (onDisk && serviceName !== '') throw agentError('EXPORT_SOURCES_CONFLICT');
  if (!onDisk && serviceName === '') throw agentError('EXPORT_SOURCE_MISSING');
  if (onDisk && follow) throw agentError('EXPORT_FOLLOW_FILE');
  if (!onDisk) requireServiceName(serviceName);
  return {
    source: onDisk ? 'on_disk' : 'service_name',
    request: { serviceName, sinceNanoseconds, follow },
    plain,
    target,
  };
}

/** @throws TARGETS_CONFLICT */
export function parseTarget(query: Query): AgentName {
  const target = targetQuery(query);
  if (target.nodeId !== '' && target.serverId !== '') throw apiError('TARGETS_CONFLICT');
  return target;
}

/** Parses a boolean option; an absent or empty one is false. @throws LOG_OPTION_INVALID */
export function parseOption(query: Query, name: string, label: string, fallback = false): boolean {
  const text = query.get(name);
  const value = text === '' ? fallback : parseGoBool(text);
  if (value === undefined) throw agentError('LOG_OPTION_INVALID', label, boolError(text));
  return value;
}

function parseLevel(text: string): LogLevel {
  if (text === '') return 'info';
  const level = parseLogLevel(text);
  if (level === undefined) throw agentError('LOG_LEVEL_UNKNOWN', text);
  return level;
}

const boolError = (text: string): string => `strconv.ParseBool: parsing ${goQuote(text)}: invalid syntax`;

function parseExportOption(query: Query, name: string, label: string): boolean {
  const text = query.get(name);
  const value = text === '' ? false : parseGoBool(text);
  if (value === undefined) {
    const reason = `Failed to parse value of "${name}" (${text}) as a bool: ${boolError(text)}`;
    throw agentError('EXPORT_OPTION_INVALID', label, reason);
  }
  return value;
}

function parseSince(text: string): bigint {
  try {
    return parseGoDuration(text === '' ? DEFAULT_SINCE : text);
  } catch (error) {
    throw agentError('EXPORT_OPTION_INVALID', 'logs-since', errorMessage(error));
  }
}

function requireServiceName(name: string): void {
  try {
    validateServiceName(name);
  } catch (error) {
    throw agentError('EXPORT_SERVICE_NAME_INVALID', errorMessage(error));
  }
}
