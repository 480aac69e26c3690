import { goQuote } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import { MAX_NAME_LENGTH } from '../canonical/canonical-service.js';
import type { CheckRestart, Service, ServiceCheck } from '../service.js';
import { firstProblem, partProblems } from './problem-text.js';
import { CHOICES } from '../choices.js';

const MIN_MS = 1_000;
const MAX_NOTES = 255;
const CONSUL_TYPES = CHOICES.checkType;
const NOMAD_TYPES = ['tcp', 'http'];
/** Types of checks that connect to a port. */
export const CONNECTING_TYPES: ReadonlySet<string> = new Set(['grpc', 'tcp', 'http']);
const INITIAL_STATUSES: ReadonlySet<string> = new Set(['', ...CHOICES.checkStatus]);
const ADDRESS_MODES: ReadonlySet<string> = new Set(['', ...CHOICES.checkAddress]);
const ON_UPDATES: ReadonlySet<string> = new Set(['', ...CHOICES.onUpdate]);
const METHODS: ReadonlySet<string> = new Set(['', 'GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'TRACE']);

/** The first problem with a check of a service. */
export function checkProblem(check: ServiceCheck, service: Service): string | undefined {
  const isOfNomad = service.provider === 'nomad';
  const unreachable = portProblem(check, service) ?? connectProblem(check, service);
  const problem =
    unreachable ??
    firstProblem([
      () => commonProblem(check, isOfNomad ? NOMAD_TYPES : CONSUL_TYPES),
      () => (isOfNomad ? nomadProblem(check) : consulProblem(check)),
    ]);
  if (problem === undefined || (isOfNomad && unreachable === undefined)) return problem;
  return `Check ${check.name} invalid: ${problem}`;
}

function commonProblem(check: ServiceCheck, types: readonly string[]): string | undefined {
  const { type, path, command, intervalMs, timeoutMs, initialStatus, addressMode, onUpdate } = check;
  if (check.name.length > MAX_NAME_LENGTH) return `name must not be longer than ${MAX_NAME_LENGTH} characters`;
  if (!types.includes(type)) return `invalid check type (${goQuote(type)}), must be one of ${types.join(', ')}`;
  if (type === 'http' && path === '') return 'http type must have http path';
  if (type === 'http' && /^[a-z][a-z\d+.-]*:/i.test(path)) return 'http type must have relative http path';
  if (type === 'script' && command === '') return 'script type must have a valid script path';
  if (intervalMs === 0) return 'missing required value interval. Interval cannot be less than 1s';
  if (intervalMs < MIN_MS) return `interval (${formatDurationMs(intervalMs)}) cannot be lower than 1s`;
  if (timeoutMs === 0) return 'missing required value timeout. Timeout cannot be less than 1s';
  if (timeoutMs < MIN_MS) return `timeout (${formatDurationMs(timeoutMs)}) is lower than required minimum timeout 1s`;
  if (!INITIAL_STATUSES.has(initialStatus)) {
    return `invalid initial check state (${initialStatus}), must be one of "passing", "warning", "critical" or empty`;
  }
  if (addressMode === 'auto') return 'invalid address_mode "auto" - auto only valid for services';
  if (!ADDRESS_MODES.has(addressMode)) return `invalid address_mode ${goQuote(addressMode)}`;
  if (!ON_UPDATES.has(onUpdate)) {
    return `on_update must be "require_healthy", "ignore_warnings", or "ignore"; got ${goQuote(onUpdate)}`;
  }
  return check.checkRestart && partProblems('', restartProblems(check.checkRestart))[0];
}

function restartProblems({ limit, graceMs }: CheckRestart): readonly string[] {
  const problems: string[] = [];
  if (limit < 0) problems.push(`limit must be greater than or equal to 0 but found ${limit}`);
  if (graceMs < 0)
    problems.push(`grace period must be greater than or equal to 0 but found ${formatDurationMs(graceMs)}`);
  return problems;
}

function nomadProblem(check: ServiceCheck): string | undefined {
  const only = (name: string): string => `${name} may only be set for Consul service checks`;
  if (check.expose) return only('expose');
  if (check.onUpdate === 'ignore_warnings')
    return 'on_update may only be set to ignore_warnings for Consul service checks';
  if (check.checkRestart?.ignoreWarnings === true) {
    return 'ignore_warnings on check_restart only supported for Consul service checks';
  }
  if (!METHODS.has(check.method)) return `method type ${goQuote(check.method)} not supported in Nomad http check`;
  if (check.successBeforePassing > 0) return only('success_before_passing');
  if (check.failuresBeforeCritical > 0) return only('failures_before_critical');
  if (check.failuresBeforeWarning > 0) return only('failures_before_warning');
  return check.tlsServerName === '' ? undefined : only('tls_server_name');
}

function consulProblem(check: ServiceCheck): string | undefined {
  const { type, notes, onUpdate, checkRestart, expose } = check;
  if (onUpdate === 'ignore' && checkRestart !== undefined) {
    return 'on_update value "ignore" is not compatible with check_restart';
  }
  if (onUpdate === 'ignore_warnings' && checkRestart !== undefined && !checkRestart.ignoreWarnings) {
    return 'on_update value "ignore_warnings" not supported with check_restart ignore_warnings value "false"';
  }
  if (expose && type !== 'http' && type !== 'grpc') return 'expose may only be set on HTTP or gRPC checks';
  if (notes.length > MAX_NOTES) return `notes must not be longer than ${MAX_NOTES} characters`;
  if (type !== 'script') return undefined;
  if (check.successBeforePassing > 0) return 'success_before_passing not supported for check of type "script"';
  return check.failuresBeforeCritical > 0
    ? 'failures_before_critical not supported for check of type "script"'
    : undefined;
}

/** A check that connects needs a port, its own or that of its service. */
function portProblem({ type, portLabel }: ServiceCheck, service: Service): string | undefined {
  return !CONNECTING_TYPES.has(type) || portLabel !== '' || service.portLabel !== ''
    ? undefined
    : `check requires a port but neither check nor service ${goQuote(service.name)} have a port`;
}

/** A service behind a proxy cannot be reached at its own port. */
function connectProblem({ type }: ServiceCheck, { connect }: Service): string | undefined {
  return type === 'tcp' && connect?.sidecarService !== undefined
    ? 'tcp checks are not valid for Connect enabled services'
    : undefined;
}
