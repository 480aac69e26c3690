import { goQuote, similarWord } from '@steppe/values';
import type { Job } from './job.js';
import type { Task } from './task.js';

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** The keys of `config` for each built-in driver; the first one is required. Servers do not know the drivers of extensions. */
export const DRIVER_SETTINGS = {
  exec: words('command args work_dir pid_mode ipc_mode cap_add cap_drop'),
  raw_exec: words('command args work_dir denied_envvars oom_score_adj cgroup_v2_override cgroup_v1_override'),
  node: words('module args isolation heartbeat'),
  docker: words(`
    image advertise_ipv6_address args auth auth_soft_fail cap_add cap_drop cgroupns command
    container_exists_attempts cpu_cfs_period cpu_hard_limit cpuset_cpus devices dns_options dns_search_domains
    dns_servers entrypoint extra_hosts force_pull group_add healthchecks hostname image_pull_timeout init
    interactive ipc_mode ipv4_address ipv6_address isolation labels load logging mac_address memory_hard_limit mount
    mounts network_aliases network_mode oom_score_adj pid_mode pids_limit port_map ports privileged readonly_rootfs
    runtime security_opt shm_size storage_opt sysctl tty ulimit userns_mode uts_mode volume_driver volumes work_dir`),
  podman: words(`
    image apparmor_profile arch args auth auth_soft_fail cap_add cap_drop command cpu_cfs_period cpu_hard_limit
    devices entrypoint extra_hosts force_pull hostname image_pull_timeout init ipc_mode ipv4_address ipv6_address
    labels logging memory_reservation memory_swap memory_swappiness network_mode oom_score_adj os pids_limit
    port_map ports privileged readonly_rootfs security_opt selinux_opts shm_size static_ips static_mac sysctl tmpfs
    tty ulimit userns variant volumes working_dir`),
} as const;

const BY_DRIVER: ReadonlyMap<string, readonly string[]> = new Map(Object.entries(DRIVER_SETTINGS));
/** Suggestions take time, and a job can have thousands of keys. */
const MAX_WARNINGS = 20;
const MAX_KEY_LENGTH = 64;

/** Warnings for keys of `config` that a built-in driver refuses or needs. Not errors: an extension may replace the driver. */
export function driverSettingWarnings({ taskGroups }: Job): readonly string[] {
  const warnings: string[] = [];
  for (const group of taskGroups) {
    for (const task of group.tasks) {
      for (const problem of problemsOf(task)) {
        warnings.push(`task ${goQuote(task.name)} of group ${goQuote(group.name)} will not start: ${problem}`);
        if (warnings.length === MAX_WARNINGS) return warnings;
      }
    }
  }
  return warnings;
}

function* problemsOf({ driver, config }: Task): Generator<string> {
  const known = BY_DRIVER.get(driver) ?? [];
  const [required] = known;
  if (required === undefined) return;
  const name = `the driver ${goQuote(driver)}`;
  let isMissing = (config[required] ?? '') === '';
  for (const key of Object.keys(config)) {
    if (known.includes(key)) continue;
    const similar = similarWord(key, known);
    if (similar === required) isMissing = false;
    const hint = similar === undefined ? '' : `. Did you mean ${goQuote(similar)}?`;
    yield `${name} has no setting ${goQuote(key.slice(0, MAX_KEY_LENGTH))}${hint}`;
  }
  if (isMissing) yield `${name} needs ${goQuote(required)} in config`;
}
