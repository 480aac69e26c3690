const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** The keys of `config` for each built-in driver; the first one is required. */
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
