import { block, bool, duration, int, noEffect, string, stringMap, strings, type Block } from './field.js';

/** Drivers accept no numbers for these. */
const flag = () => bool({ isStrict: true });
const MINUTE_MS = 60_000;
/** For startup grace periods. */
const atLeastMinute = (fallback: string) => duration(fallback, { min: MINUTE_MS });

const texts = () => strings('replace');
const credentials = block({ config: string(), helper: string() });
const volumes = block({ enabled: flag(), selinuxlabel: string() });
const containerIsolation = {
  // Zero or less means no limit.
  pids_limit: int(0, { min: -1 }),
  allow_foreign_namespaces: flag(),
  allow_unconfined: flag(),
  shared_images: texts(),
};
/** Ids that tasks must not run as, such as `0,1000-2000`. */
const idRanges = () =>
  string('', {
    pattern: /^\s*(\d+(-\d+)?\s*(,\s*\d+(-\d+)?\s*)*)?$/,
    problem: 'must be a list of ids and ranges such as "0,1000-2000"',
  });
const deniedIds = { denied_host_uids: idRanges(), denied_host_gids: idRanges() };
const namespaceMode = () => string('private', { pattern: /^(private|host)$/, problem: 'must be private or host' });

/**
 * The schema of `plugin "NAME" { config { … } }` for each built-in task driver. It only reports errors with their
 * lines: the drivers decode the settings and apply the defaults themselves.
 */
export const DRIVER_SETTINGS: Readonly<Record<string, Block>> = {
  raw_exec: { enabled: flag(), denied_envvars: texts(), ...deniedIds, no_cgroups: noEffect(flag()) },
  exec: {
    allow_caps: texts(),
    default_pid_mode: namespaceMode(),
    default_ipc_mode: namespaceMode(),
    allowed_modes: block({ pid: texts(), ipc: texts() }),
    seccomp: string('strict', { pattern: /^(default|strict|off)$/, problem: 'must be default, strict or off' }),
    no_pivot_root: noEffect(flag()),
    ...deniedIds,
  },
  java: { allow_caps: texts(), default_pid_mode: namespaceMode(), default_ipc_mode: namespaceMode() },
  node: { allowed_isolation: strings('replace', { someOf: ['process', 'thread', 'sandbox'] }) },
  docker: {
    endpoint: string('', {
      pattern: /^$|^(unix|tcp|https?):\/\/./,
      problem: 'must start with unix://, tcp:// or http://',
    }),
    tls: block({ cert: string(), key: string(), ca: string() }),
    auth: credentials,
    allow_privileged: flag(),
    volumes,
    allow_caps: texts(),
    allow_devices: texts(),
    allow_runtimes: texts(),
    gc: block({
      image: flag(),
      image_delay: duration('3m'),
      container: flag(),
      dangling_containers: block({
        enabled: flag(),
        period: duration('5m'),
        creation_grace: atLeastMinute('5m'),
        dry_run: flag(),
      }),
    }),
    image_pull_timeout: duration('5m'),
    pull_activity_timeout: atLeastMinute('2m'),
    infra_image: string(),
    infra_image_pull_timeout: duration('5m'),
    extra_labels: texts(),
    logging: block({ type: string(), config: stringMap() }),
    ...containerIsolation,
    container_exists_attempts: int(5),
    oom_score_adj: int(0, { min: -1_000, max: 1_000 }),
    disable_log_collection: flag(),
    allowed_modes: block({ pid: texts(), ipc: texts(), userns: texts(), uts: texts() }),
    nvidia_runtime: noEffect(string()),
    windows_allow_insecure_container_admin: noEffect(flag()),
  },
  podman: {
    socket_path: string('', {
      pattern: /^$|^\/|^(unix|tcp|https?):\/\/./,
      problem: 'must be a path, or start with unix://, tcp:// or http://',
    }),
    client_http_timeout: duration(),
    recover_stopped: noEffect(flag()),
    allow_privileged: flag(),
    allow_caps: texts(),
    allow_devices: texts(),
    ...containerIsolation,
    volumes,
    auth: credentials,
    extra_labels: texts(),
    disable_log_collection: flag(),
    logging: block({ driver: string(), options: stringMap() }),
    gc: block({ container: flag() }),
    dns_servers: texts(),
    infra_image: string(),
  },
};
