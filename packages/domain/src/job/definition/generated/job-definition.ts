// Generated from the job schema and the driver settings. See "Generated pages" in CONTRIBUTING.md.
import type { Duration, Interpolated } from '../string-types.js';

/** The union of each driver's name with its settings. */
export type DriverFields<Configs> = { [Name in keyof Configs]: { Driver: Name; Config: Configs[Name] } }[keyof Configs];

/** A task, whose `Driver` selects the type of its `Config`. `Other` has these two fields for other drivers. */
export type TaskDefinition<Other = never> = TaskFields & (DriverFields<DriverConfigs> | Other);

/** The settings of the built-in drivers. */
export interface DriverConfigs {
  exec: {
    command: string;
    args?: readonly (string | number | boolean)[] | undefined;
    work_dir?: string | undefined;
    pid_mode?: 'private' | 'host' | Interpolated | undefined;
    ipc_mode?: 'private' | 'host' | Interpolated | undefined;
    cap_add?: readonly (string | number | boolean)[] | undefined;
    cap_drop?: readonly (string | number | boolean)[] | undefined;
  };
  java: {
    jar_path?: string | undefined;
    class?: string | undefined;
    class_path?: string | undefined;
    jvm_options?: readonly (string | number | boolean)[] | undefined;
    args?: readonly (string | number | boolean)[] | undefined;
    work_dir?: string | undefined;
    pid_mode?: 'private' | 'host' | Interpolated | undefined;
    ipc_mode?: 'private' | 'host' | Interpolated | undefined;
    cap_add?: readonly (string | number | boolean)[] | undefined;
    cap_drop?: readonly (string | number | boolean)[] | undefined;
  };
  raw_exec: {
    command: string;
    args?: readonly (string | number | boolean)[] | undefined;
    work_dir?: string | undefined;
    denied_envvars?: readonly (string | number | boolean)[] | undefined;
    oom_score_adj?: number | Interpolated | undefined;
    cgroup_v2_override?: string | undefined;
    cgroup_v1_override?: Readonly<Record<string, string | number | boolean>> | undefined;
  };
  node: {
    module: string;
    args?: readonly (string | number | boolean)[] | undefined;
    isolation?: 'process' | 'thread' | 'sandbox' | Interpolated | undefined;
    heartbeat?: Duration | Interpolated | undefined;
    work_dir?: string | undefined;
  };
  docker: {
    image: string;
    command?: string | undefined;
    hostname?: string | undefined;
    ipc_mode?: string | undefined;
    ipv4_address?: string | undefined;
    ipv6_address?: string | undefined;
    network_mode?: string | undefined;
    args?: readonly (string | number | boolean)[] | undefined;
    cap_add?: readonly (string | number | boolean)[] | undefined;
    cap_drop?: readonly (string | number | boolean)[] | undefined;
    extra_hosts?: readonly (string | number | boolean)[] | undefined;
    ports?: readonly (string | number | boolean)[] | undefined;
    security_opt?: readonly (string | number | boolean)[] | undefined;
    volumes?: readonly (string | number | boolean)[] | undefined;
    auth_soft_fail?: boolean | Interpolated | undefined;
    cpu_hard_limit?: boolean | Interpolated | undefined;
    force_pull?: boolean | Interpolated | undefined;
    init?: boolean | Interpolated | undefined;
    privileged?: boolean | Interpolated | undefined;
    readonly_rootfs?: boolean | Interpolated | undefined;
    tty?: boolean | Interpolated | undefined;
    cpu_cfs_period?: number | Interpolated | undefined;
    oom_score_adj?: number | Interpolated | undefined;
    pids_limit?: number | Interpolated | undefined;
    labels?: Readonly<Record<string, string | number | boolean>> | undefined;
    port_map?: Readonly<Record<string, string | number | boolean>> | undefined;
    sysctl?: Readonly<Record<string, string | number | boolean>> | undefined;
    ulimit?: Readonly<Record<string, string | number | boolean>> | undefined;
    image_pull_timeout?: Duration | Interpolated | undefined;
    cgroupns?: string | undefined;
    cpuset_cpus?: string | undefined;
    isolation?: string | undefined;
    load?: string | undefined;
    mac_address?: string | undefined;
    pid_mode?: string | undefined;
    runtime?: string | undefined;
    userns_mode?: string | undefined;
    uts_mode?: string | undefined;
    volume_driver?: string | undefined;
    work_dir?: string | undefined;
    dns_options?: readonly (string | number | boolean)[] | undefined;
    dns_search_domains?: readonly (string | number | boolean)[] | undefined;
    dns_servers?: readonly (string | number | boolean)[] | undefined;
    entrypoint?: readonly (string | number | boolean)[] | undefined;
    group_add?: readonly (string | number | boolean)[] | undefined;
    network_aliases?: readonly (string | number | boolean)[] | undefined;
    advertise_ipv6_address?: boolean | Interpolated | undefined;
    interactive?: boolean | Interpolated | undefined;
    container_exists_attempts?: number | Interpolated | undefined;
    memory_hard_limit?: number | Interpolated | undefined;
    shm_size?: number | Interpolated | undefined;
    mount?: readonly DockerMountDefinition[] | undefined;
    mounts?: readonly DockerMountDefinition[] | undefined;
    auth?:
      | {
          username?: string | undefined;
          password?: string | undefined;
          email?: string | undefined;
          server_address?: string | undefined;
        }
      | undefined;
    devices?:
      | readonly {
          host_path?: string | undefined;
          container_path?: string | undefined;
          cgroup_permissions?: string | undefined;
        }[]
      | undefined;
    healthchecks?:
      | {
          disable?: boolean | Interpolated | undefined;
        }
      | undefined;
    logging?:
      | {
          type?: string | undefined;
          driver?: string | undefined;
          config?: Readonly<Record<string, string | number | boolean>> | undefined;
        }
      | undefined;
    storage_opt?: Readonly<Record<string, string | number | boolean>> | undefined;
  };
  podman: {
    image: string;
    command?: string | undefined;
    hostname?: string | undefined;
    ipc_mode?: string | undefined;
    ipv4_address?: string | undefined;
    ipv6_address?: string | undefined;
    network_mode?: string | undefined;
    args?: readonly (string | number | boolean)[] | undefined;
    cap_add?: readonly (string | number | boolean)[] | undefined;
    cap_drop?: readonly (string | number | boolean)[] | undefined;
    extra_hosts?: readonly (string | number | boolean)[] | undefined;
    ports?: readonly (string | number | boolean)[] | undefined;
    security_opt?: readonly (string | number | boolean)[] | undefined;
    volumes?: readonly (string | number | boolean)[] | undefined;
    auth_soft_fail?: boolean | Interpolated | undefined;
    cpu_hard_limit?: boolean | Interpolated | undefined;
    force_pull?: boolean | Interpolated | undefined;
    init?: boolean | Interpolated | undefined;
    privileged?: boolean | Interpolated | undefined;
    readonly_rootfs?: boolean | Interpolated | undefined;
    tty?: boolean | Interpolated | undefined;
    cpu_cfs_period?: number | Interpolated | undefined;
    oom_score_adj?: number | Interpolated | undefined;
    pids_limit?: number | Interpolated | undefined;
    labels?: Readonly<Record<string, string | number | boolean>> | undefined;
    port_map?: Readonly<Record<string, string | number | boolean>> | undefined;
    sysctl?: Readonly<Record<string, string | number | boolean>> | undefined;
    ulimit?: Readonly<Record<string, string | number | boolean>> | undefined;
    image_pull_timeout?: Duration | Interpolated | undefined;
    apparmor_profile?: string | undefined;
    arch?: string | undefined;
    os?: string | undefined;
    static_mac?: string | undefined;
    userns?: string | undefined;
    variant?: string | undefined;
    working_dir?: string | undefined;
    memory_reservation?: string | number | boolean | undefined;
    memory_swap?: string | number | boolean | undefined;
    shm_size?: string | number | boolean | undefined;
    devices?: readonly (string | number | boolean)[] | undefined;
    selinux_opts?: readonly (string | number | boolean)[] | undefined;
    static_ips?: readonly (string | number | boolean)[] | undefined;
    tmpfs?: readonly (string | number | boolean)[] | undefined;
    auth?:
      | {
          username?: string | undefined;
          password?: string | undefined;
          tls_verify?: boolean | Interpolated | undefined;
        }
      | undefined;
    entrypoint?: string | number | boolean | readonly (string | number | boolean)[] | undefined;
    logging?:
      | {
          driver?: string | undefined;
          options?: Readonly<Record<string, string | number | boolean>> | undefined;
        }
      | undefined;
    memory_swappiness?: number | Interpolated | undefined;
  };
}

interface DockerMountDefinition {
  type?: string | undefined;
  target?: string | undefined;
  source?: string | undefined;
  readonly?: boolean | Interpolated | undefined;
  bind_options?:
    | {
        propagation?: string | undefined;
      }
    | undefined;
  tmpfs_options?:
    | {
        size?: number | Interpolated | undefined;
        mode?: number | Interpolated | undefined;
      }
    | undefined;
  volume_options?:
    | {
        no_copy?: boolean | Interpolated | undefined;
        labels?: Readonly<Record<string, string | number | boolean>> | undefined;
        driver_config?:
          | {
              name?: string | undefined;
              options?: Readonly<Record<string, string | number | boolean>> | undefined;
            }
          | undefined;
      }
    | undefined;
}

export interface JobDefinition<Other = never> {
  Region?: string | undefined;
  Namespace?: string | undefined;
  ID: string;
  Name?: string | undefined;
  Type?: 'service' | 'batch' | 'system' | 'sysbatch' | undefined;
  Priority?: number | undefined;
  AllAtOnce?: boolean | undefined;
  Datacenters?: readonly string[] | undefined;
  NodePool?: string | undefined;
  /** `constraint` in HCL. */
  Constraints?: readonly ConstraintDefinition[] | undefined;
  /** `affinity` in HCL. */
  Affinities?: readonly AffinityDefinition[] | undefined;
  /** `spread` in HCL. */
  Spreads?: readonly SpreadDefinition[] | undefined;
  /** `group` in HCL. */
  TaskGroups: readonly TaskGroupDefinition<Other>[];
  Update?: UpdateStrategyDefinition | undefined;
  Migrate?: MigrateStrategyDefinition | undefined;
  Reschedule?: ReschedulePolicyDefinition | undefined;
  Meta?: Readonly<Record<string, string>> | undefined;
  Multiregion?: MultiregionDefinition | undefined;
  Periodic?: PeriodicConfigDefinition | undefined;
  /** `parameterized` in HCL. */
  ParameterizedJob?: ParameterizedJobConfigDefinition | undefined;
  UI?: JobUIDefinition | undefined;
}

interface JobUIDefinition {
  Description?: string | undefined;
  /** `link` in HCL. */
  Links?:
    | readonly {
        Label?: string | undefined;
        URL?: string | undefined;
      }[]
    | undefined;
}

interface ParameterizedJobConfigDefinition {
  Payload?: 'optional' | 'required' | 'forbidden' | undefined;
  MetaRequired?: readonly string[] | undefined;
  MetaOptional?: readonly string[] | undefined;
}

interface PeriodicConfigDefinition {
  Enabled?: boolean | undefined;
  /** `cron` in HCL. */
  Spec?: string | undefined;
  /** `crons` in HCL. */
  Specs?: readonly string[] | undefined;
  ProhibitOverlap?: boolean | undefined;
  TimeZone?: string | undefined;
}

interface MultiregionDefinition {
  Strategy?:
    | {
        MaxParallel?: number | undefined;
        OnFailure?: string | undefined;
      }
    | undefined;
  /** `region` in HCL. */
  Regions?: readonly MultiregionRegionDefinition[] | undefined;
}

interface MultiregionRegionDefinition {
  Name: string;
  Count?: number | undefined;
  Datacenters?: readonly string[] | undefined;
  NodePool?: string | undefined;
  Meta?: Readonly<Record<string, string>> | undefined;
}

export interface TaskGroupDefinition<Other = never> {
  Name: string;
  Count?: number | undefined;
  /** `constraint` in HCL. */
  Constraints?: readonly ConstraintDefinition[] | undefined;
  /** `affinity` in HCL. */
  Affinities?: readonly AffinityDefinition[] | undefined;
  /** `task` in HCL. */
  Tasks: readonly TaskDefinition<Other>[];
  /** `spread` in HCL. */
  Spreads?: readonly SpreadDefinition[] | undefined;
  /** `volume` in HCL. */
  Volumes?: Readonly<Record<string, VolumeRequestDefinition>> | undefined;
  /** `restart` in HCL. */
  RestartPolicy?: RestartPolicyDefinition | undefined;
  Disconnect?: DisconnectStrategyDefinition | undefined;
  /** `reschedule` in HCL. */
  ReschedulePolicy?: ReschedulePolicyDefinition | undefined;
  EphemeralDisk?: EphemeralDiskDefinition | undefined;
  Update?: UpdateStrategyDefinition | undefined;
  Migrate?: MigrateStrategyDefinition | undefined;
  /** `network` in HCL. */
  Networks?: readonly NetworkResourceDefinition[] | undefined;
  Meta?: Readonly<Record<string, string>> | undefined;
  /** `service` in HCL. */
  Services?: readonly ServiceDefinition[] | undefined;
  ShutdownDelay?: Duration | undefined;
  MaxRunDuration?: Duration | undefined;
  Scaling?:
    | {
        Type?: string | undefined;
        Min?: number | undefined;
        Max: number;
        Enabled?: boolean | undefined;
        Policy?: Readonly<Record<string, unknown>> | undefined;
      }
    | undefined;
  Consul?: ConsulDefinition | undefined;
  StopAfterClientDisconnect?: Duration | undefined;
  MaxClientDisconnect?: Duration | undefined;
  PreventRescheduleOnLost?: boolean | undefined;
}

interface MigrateStrategyDefinition {
  MaxParallel?: number | undefined;
  HealthCheck?: 'checks' | 'task_states' | undefined;
  MinHealthyTime?: Duration | undefined;
  HealthyDeadline?: Duration | undefined;
}

interface UpdateStrategyDefinition {
  Stagger?: Duration | undefined;
  MaxParallel?: number | undefined;
  HealthCheck?: 'checks' | 'task_states' | 'manual' | undefined;
  MinHealthyTime?: Duration | undefined;
  HealthyDeadline?: Duration | undefined;
  ProgressDeadline?: Duration | undefined;
  Canary?: number | undefined;
  AutoRevert?: boolean | undefined;
  AutoPromote?: boolean | undefined;
}

interface EphemeralDiskDefinition {
  Sticky?: boolean | undefined;
  /** `size` in HCL. */
  SizeMB?: number | undefined;
  Migrate?: boolean | undefined;
}

interface ReschedulePolicyDefinition {
  Attempts?: number | undefined;
  Interval?: Duration | undefined;
  Delay?: Duration | undefined;
  DelayFunction?: 'constant' | 'exponential' | 'fibonacci' | undefined;
  MaxDelay?: Duration | undefined;
  Unlimited?: boolean | undefined;
}

interface DisconnectStrategyDefinition {
  LostAfter?: Duration | undefined;
  StopOnClientAfter?: Duration | undefined;
  Replace?: boolean | undefined;
  Reconcile?: 'best_score' | 'keep_original' | 'keep_replacement' | 'longest_running' | undefined;
}

interface VolumeRequestDefinition {
  Name?: string | undefined;
  Type?: 'host' | 'csi' | undefined;
  Source?: string | undefined;
  ReadOnly?: boolean | undefined;
  Sticky?: boolean | undefined;
  AccessMode?: string | undefined;
  AttachmentMode?: string | undefined;
  PerAlloc?: boolean | undefined;
  MountOptions?: CSIMountOptionsDefinition | undefined;
}

interface CSIMountOptionsDefinition {
  FSType?: string | undefined;
  MountFlags?: readonly string[] | undefined;
}

interface TaskFields {
  Name: string;
  User?: string | undefined;
  Lifecycle?: TaskLifecycleDefinition | undefined;
  /** `constraint` in HCL. */
  Constraints?: readonly ConstraintDefinition[] | undefined;
  /** `affinity` in HCL. */
  Affinities?: readonly AffinityDefinition[] | undefined;
  Env?: Readonly<Record<string, string>> | undefined;
  /** `service` in HCL. */
  Services?: readonly ServiceDefinition[] | undefined;
  Resources?: ResourcesDefinition | undefined;
  /** `restart` in HCL. */
  RestartPolicy?: RestartPolicyDefinition | undefined;
  Meta?: Readonly<Record<string, string>> | undefined;
  KillTimeout?: Duration | undefined;
  /** `logs` in HCL. */
  LogConfig?: LogConfigDefinition | undefined;
  /** `artifact` in HCL. */
  Artifacts?: readonly TaskArtifactDefinition[] | undefined;
  Vault?: VaultDefinition | undefined;
  Consul?: ConsulDefinition | undefined;
  /** `template` in HCL. */
  Templates?: readonly TemplateDefinition[] | undefined;
  DispatchPayload?:
    | {
        File?: string | undefined;
      }
    | undefined;
  /** `volume_mount` in HCL. */
  VolumeMounts?: readonly VolumeMountDefinition[] | undefined;
  /** `csi_plugin` in HCL. */
  CSIPluginConfig?: TaskCSIPluginConfigDefinition | undefined;
  Leader?: boolean | undefined;
  ShutdownDelay?: Duration | undefined;
  KillSignal?: string | undefined;
  Kind?: string | undefined;
  /** `scaling` in HCL. */
  ScalingPolicies?: readonly ScalingPolicyDefinition[] | undefined;
  Identity?: WorkloadIdentityDefinition | undefined;
  /** `identity` in HCL. */
  Identities?: readonly WorkloadIdentityDefinition[] | undefined;
  /** `action` in HCL. */
  Actions?: readonly ActionDefinition[] | undefined;
  Schedule?: TaskScheduleDefinition | undefined;
  /** `secret` in HCL. */
  Secrets?: readonly SecretDefinition[] | undefined;
}

interface SecretDefinition {
  Name: string;
  Provider?: string | undefined;
  Path?: string | undefined;
  Config?: Readonly<Record<string, unknown>> | undefined;
  Env?: Readonly<Record<string, string>> | undefined;
}

interface TaskScheduleDefinition {
  Cron?:
    | {
        Start?: string | undefined;
        End?: string | undefined;
        Timezone?: string | undefined;
      }
    | undefined;
}

interface ActionDefinition {
  Name: string;
  Command: string;
  Args?: readonly string[] | undefined;
}

interface ScalingPolicyDefinition {
  Type: string;
  Min?: number | undefined;
  Max: number;
  Enabled?: boolean | undefined;
  Policy?: Readonly<Record<string, unknown>> | undefined;
}

interface TaskCSIPluginConfigDefinition {
  ID?: string | undefined;
  Type?: 'node' | 'controller' | 'monolith' | undefined;
  MountDir?: string | undefined;
  StagePublishBaseDir?: string | undefined;
  HealthTimeout?: Duration | undefined;
}

interface TemplateDefinition {
  /** `source` in HCL. */
  SourcePath?: string | undefined;
  /** `destination` in HCL. */
  DestPath: string;
  /** `data` in HCL. */
  EmbeddedTmpl?: string | undefined;
  ChangeMode?: 'noop' | 'signal' | 'script' | 'restart' | undefined;
  ChangeSignal?: string | undefined;
  ChangeScript?: ChangeScriptDefinition | undefined;
  Once?: boolean | undefined;
  Splay?: Duration | undefined;
  Perms?: string | undefined;
  Uid?: number | undefined;
  Gid?: number | undefined;
  /** `left_delimiter` in HCL. */
  LeftDelim?: string | undefined;
  /** `right_delimiter` in HCL. */
  RightDelim?: string | undefined;
  /** `env` in HCL. */
  Envvars?: boolean | undefined;
  VaultGrace?: Duration | undefined;
  Wait?:
    | {
        Min?: Duration | undefined;
        Max?: Duration | undefined;
      }
    | undefined;
  /** `error_on_missing_key` in HCL. */
  ErrMissingKey?: boolean | undefined;
}

interface ChangeScriptDefinition {
  Command?: string | undefined;
  Args?: readonly string[] | undefined;
  Timeout?: Duration | undefined;
  FailOnError?: boolean | undefined;
  RunOnFirstRender?: boolean | undefined;
}

interface ConsulDefinition {
  Namespace?: string | undefined;
  Cluster?: string | undefined;
  Partition?: string | undefined;
}

interface VaultDefinition {
  Role?: string | undefined;
  Policies?: readonly string[] | undefined;
  Namespace?: string | undefined;
  Cluster?: string | undefined;
  Env?: boolean | undefined;
  DisableFile?: boolean | undefined;
  ChangeMode?: 'noop' | 'signal' | 'restart' | undefined;
  ChangeSignal?: string | undefined;
  AllowTokenExpiration?: boolean | undefined;
}

interface TaskArtifactDefinition {
  /** `source` in HCL. */
  GetterSource: string;
  /** `options` in HCL. */
  GetterOptions?: Readonly<Record<string, string>> | undefined;
  /** `headers` in HCL. */
  GetterHeaders?: Readonly<Record<string, string>> | undefined;
  /** `mode` in HCL. */
  GetterMode?: 'any' | 'file' | 'dir' | undefined;
  /** `insecure` in HCL. */
  GetterInsecure?: boolean | undefined;
  /** `destination` in HCL. */
  RelativeDest?: string | undefined;
  Chown?: boolean | undefined;
}

interface RestartPolicyDefinition {
  Attempts?: number | undefined;
  Interval?: Duration | undefined;
  Delay?: Duration | undefined;
  Mode?: 'fail' | 'delay' | undefined;
  RenderTemplates?: boolean | undefined;
}

interface ServiceDefinition {
  Name?: string | undefined;
  Tags?: readonly string[] | undefined;
  CanaryTags?: readonly string[] | undefined;
  EnableTagOverride?: boolean | undefined;
  /** `port` in HCL. */
  PortLabel?: string | undefined;
  AddressMode?: 'auto' | 'host' | 'driver' | 'alloc' | 'alloc_ipv6' | undefined;
  Address?: string | undefined;
  /** `check` in HCL. */
  Checks?: readonly ServiceCheckDefinition[] | undefined;
  CheckRestart?: CheckRestartDefinition | undefined;
  Connect?: ConnectDefinition | undefined;
  Meta?: Readonly<Record<string, string>> | undefined;
  CanaryMeta?: Readonly<Record<string, string>> | undefined;
  TaggedAddresses?: Readonly<Record<string, string>> | undefined;
  /** `task` in HCL. */
  TaskName?: string | undefined;
  OnUpdate?: 'require_healthy' | 'ignore_warnings' | 'ignore' | undefined;
  Identity?: WorkloadIdentityDefinition | undefined;
  Weights?:
    | {
        Passing?: number | undefined;
        Warning?: number | undefined;
      }
    | undefined;
  Provider?: 'consul' | 'nomad' | undefined;
  Cluster?: string | undefined;
  Kind?: string | undefined;
}

interface ConnectDefinition {
  Native?: boolean | undefined;
  Gateway?: GatewayDefinition | undefined;
  SidecarService?: SidecarServiceDefinition | undefined;
  SidecarTask?: SidecarTaskDefinition | undefined;
}

interface SidecarTaskDefinition {
  Name?: string | undefined;
  Driver?: string | undefined;
  User?: string | undefined;
  Config?: Readonly<Record<string, unknown>> | undefined;
  Env?: Readonly<Record<string, string>> | undefined;
  Resources?: ResourcesDefinition | undefined;
  Meta?: Readonly<Record<string, string>> | undefined;
  KillTimeout?: Duration | undefined;
  /** `logs` in HCL. */
  LogConfig?: LogConfigDefinition | undefined;
  ShutdownDelay?: Duration | undefined;
  KillSignal?: string | undefined;
  /** `volume_mount` in HCL. */
  VolumeMounts?: readonly VolumeMountDefinition[] | undefined;
  /** `identity` in HCL. */
  Identities?: readonly WorkloadIdentityDefinition[] | undefined;
}

interface WorkloadIdentityDefinition {
  Name?: string | undefined;
  /** `aud` in HCL. */
  Audience?: readonly string[] | undefined;
  ChangeMode?: 'noop' | 'signal' | 'restart' | undefined;
  ChangeSignal?: string | undefined;
  Env?: boolean | undefined;
  File?: boolean | undefined;
  Filepath?: string | undefined;
  ServiceName?: string | undefined;
  TTL?: Duration | undefined;
  ExtraClaims?: readonly string[] | undefined;
}

interface VolumeMountDefinition {
  Volume?: string | undefined;
  Destination?: string | undefined;
  ReadOnly?: boolean | undefined;
  PropagationMode?: 'private' | 'host-to-task' | 'bidirectional' | undefined;
  SELinuxLabel?: string | undefined;
}

interface LogConfigDefinition {
  MaxFiles?: number | undefined;
  /** `max_file_size` in HCL. */
  MaxFileSizeMB?: number | undefined;
  Disabled?: boolean | undefined;
  Enabled?: boolean | undefined;
}

interface ResourcesDefinition {
  CPU?: number | undefined;
  Cores?: number | undefined;
  /** `memory` in HCL. */
  MemoryMB?: number | undefined;
  /** `memory_max` in HCL. */
  MemoryMaxMB?: number | undefined;
  /** `secrets` in HCL. */
  SecretsMB?: number | undefined;
  /** `disk` in HCL. */
  DiskMB?: number | undefined;
  IOPS?: number | undefined;
  /** `device` in HCL. */
  Devices?: readonly RequestedDeviceDefinition[] | undefined;
  NUMA?: NUMADefinition | undefined;
  /** `network` in HCL. */
  Networks?: readonly NetworkResourceDefinition[] | undefined;
}

interface NetworkResourceDefinition {
  Mode?: string | undefined;
  Device?: string | undefined;
  CIDR?: string | undefined;
  IP?: string | undefined;
  Hostname?: string | undefined;
  MBits?: number | undefined;
  DNS?: DNSConfigDefinition | undefined;
  CNI?: CNIConfigDefinition | undefined;
  /** `port` in HCL. */
  ReservedPorts?: readonly PortDefinition[] | undefined;
  /** `port` in HCL. */
  DynamicPorts?: readonly PortDefinition[] | undefined;
}

interface PortDefinition {
  Label: string;
  /** `static` in HCL. */
  Value?: number | undefined;
  To?: number | undefined;
  HostNetwork?: string | undefined;
  IgnoreCollision?: boolean | undefined;
}

interface CNIConfigDefinition {
  Args?: Readonly<Record<string, string>> | undefined;
}

interface DNSConfigDefinition {
  Servers?: readonly string[] | undefined;
  Searches?: readonly string[] | undefined;
  Options?: readonly string[] | undefined;
}

interface NUMADefinition {
  Affinity?: 'none' | 'prefer' | 'require' | undefined;
  Devices?: readonly string[] | undefined;
}

interface RequestedDeviceDefinition {
  Name: string;
  Count?: number | undefined;
  /** `constraint` in HCL. */
  Constraints?: readonly ConstraintDefinition[] | undefined;
  /** `affinity` in HCL. */
  Affinities?: readonly AffinityDefinition[] | undefined;
}

interface SidecarServiceDefinition {
  Tags?: readonly string[] | undefined;
  Port?: string | undefined;
  Proxy?: ConnectProxyDefinition | undefined;
  DisableDefaultTCPCheck?: boolean | undefined;
  Meta?: Readonly<Record<string, string>> | undefined;
}

interface ConnectProxyDefinition {
  LocalServiceAddress?: string | undefined;
  LocalServicePort?: number | undefined;
  Upstreams?: readonly ConnectUpstreamDefinition[] | undefined;
  Expose?:
    | {
        /** `path` in HCL. */
        Paths?: readonly ConnectExposedPathDefinition[] | undefined;
      }
    | undefined;
  TransparentProxy?: TransparentProxyDefinition | undefined;
  Config?: Readonly<Record<string, unknown>> | undefined;
}

interface TransparentProxyDefinition {
  UID?: string | undefined;
  OutboundPort?: number | undefined;
  ExcludeInboundPorts?: readonly string[] | undefined;
  ExcludeOutboundPorts?: readonly number[] | undefined;
  ExcludeOutboundCIDRs?: readonly string[] | undefined;
  ExcludeUIDs?: readonly string[] | undefined;
  NoDNS?: boolean | undefined;
}

interface ConnectExposedPathDefinition {
  Path?: string | undefined;
  Protocol?: string | undefined;
  LocalPathPort?: number | undefined;
  ListenerPort?: string | undefined;
}

interface ConnectUpstreamDefinition {
  DestinationName?: string | undefined;
  DestinationNamespace?: string | undefined;
  DestinationPeer?: string | undefined;
  DestinationPartition?: string | undefined;
  DestinationType?: string | undefined;
  LocalBindPort?: number | undefined;
  Datacenter?: string | undefined;
  LocalBindAddress?: string | undefined;
  LocalBindSocketPath?: string | undefined;
  LocalBindSocketMode?: string | undefined;
  MeshGateway?:
    | {
        Mode?: string | undefined;
      }
    | undefined;
  Config?: Readonly<Record<string, unknown>> | undefined;
}

interface GatewayDefinition {
  Proxy?: GatewayProxyDefinition | undefined;
  Ingress?:
    | {
        TLS?: GatewayTLSDefinition | undefined;
        /** `listener` in HCL. */
        Listeners?: readonly GatewayListenerDefinition[] | undefined;
      }
    | undefined;
  Terminating?:
    | {
        /** `service` in HCL. */
        Services?: readonly GatewayLinkedServiceDefinition[] | undefined;
      }
    | undefined;
  Mesh?: {} | undefined;
}

interface GatewayLinkedServiceDefinition {
  Name?: string | undefined;
  CAFile?: string | undefined;
  CertFile?: string | undefined;
  KeyFile?: string | undefined;
  SNI?: string | undefined;
}

interface GatewayListenerDefinition {
  Port?: number | undefined;
  Protocol?: string | undefined;
  /** `service` in HCL. */
  Services?: readonly GatewayIngressServiceDefinition[] | undefined;
}

interface GatewayIngressServiceDefinition {
  Name?: string | undefined;
  Hosts?: readonly string[] | undefined;
  TLS?: GatewayTLSDefinition | undefined;
  RequestHeaders?: GatewayHeaderModifiersDefinition | undefined;
  ResponseHeaders?: GatewayHeaderModifiersDefinition | undefined;
  MaxConnections?: number | undefined;
  MaxPendingRequests?: number | undefined;
  MaxConcurrentRequests?: number | undefined;
}

interface GatewayHeaderModifiersDefinition {
  Add?: Readonly<Record<string, string>> | undefined;
  Set?: Readonly<Record<string, string>> | undefined;
  Remove?: readonly string[] | undefined;
}

interface GatewayTLSDefinition {
  Enabled?: boolean | undefined;
  TLSMinVersion?: string | undefined;
  TLSMaxVersion?: string | undefined;
  CipherSuites?: readonly string[] | undefined;
  SDS?:
    | {
        ClusterName?: string | undefined;
        CertResource?: string | undefined;
      }
    | undefined;
}

interface GatewayProxyDefinition {
  ConnectTimeout?: Duration | undefined;
  EnvoyGatewayBindTaggedAddresses?: boolean | undefined;
  EnvoyGatewayBindAddresses?: Readonly<Record<string, GatewayBindAddressDefinition>> | undefined;
  EnvoyGatewayNoDefaultBind?: boolean | undefined;
  EnvoyDNSDiscoveryType?: string | undefined;
  Config?: Readonly<Record<string, unknown>> | undefined;
}

interface GatewayBindAddressDefinition {
  Name?: string | undefined;
  Address?: string | undefined;
  Port?: number | undefined;
}

interface ServiceCheckDefinition {
  Name?: string | undefined;
  Type?: 'grpc' | 'tcp' | 'http' | 'script' | undefined;
  Command?: string | undefined;
  Args?: readonly string[] | undefined;
  Path?: string | undefined;
  Protocol?: string | undefined;
  /** `port` in HCL. */
  PortLabel?: string | undefined;
  Expose?: boolean | undefined;
  AddressMode?: 'host' | 'driver' | 'alloc' | 'alloc_ipv6' | undefined;
  Advertise?: string | undefined;
  Interval?: Duration | undefined;
  Timeout?: Duration | undefined;
  InitialStatus?: 'passing' | 'warning' | 'critical' | undefined;
  Notes?: string | undefined;
  TLSServerName?: string | undefined;
  TLSSkipVerify?: boolean | undefined;
  Header?: Readonly<Record<string, readonly string[]>> | undefined;
  Method?: string | undefined;
  CheckRestart?: CheckRestartDefinition | undefined;
  GRPCService?: string | undefined;
  GRPCUseTLS?: boolean | undefined;
  /** `task` in HCL. */
  TaskName?: string | undefined;
  SuccessBeforePassing?: number | undefined;
  FailuresBeforeCritical?: number | undefined;
  FailuresBeforeWarning?: number | undefined;
  Body?: string | undefined;
  OnUpdate?: 'require_healthy' | 'ignore_warnings' | 'ignore' | undefined;
}

interface CheckRestartDefinition {
  Limit?: number | undefined;
  Grace?: Duration | undefined;
  IgnoreWarnings?: boolean | undefined;
}

interface TaskLifecycleDefinition {
  Hook: 'prestart' | 'poststart' | 'poststop';
  Sidecar?: boolean | undefined;
}

interface SpreadDefinition {
  Attribute?: string | undefined;
  Weight?: number | undefined;
  /** `target` in HCL. */
  SpreadTarget?: readonly SpreadTargetDefinition[] | undefined;
}

interface SpreadTargetDefinition {
  Value: string;
  Percent?: number | undefined;
}

interface AffinityDefinition {
  /** `attribute` in HCL. */
  LTarget?: string | undefined;
  /** `value` in HCL. */
  RTarget?: string | undefined;
  /** `operator` in HCL. */
  Operand?:
    | '='
    | '=='
    | 'is'
    | '!='
    | 'not'
    | '<'
    | '<='
    | '>'
    | '>='
    | 'regexp'
    | 'version'
    | 'semver'
    | 'set_contains'
    | 'set_contains_all'
    | 'set_contains_any'
    | undefined;
  Weight?: number | undefined;
}

interface ConstraintDefinition {
  /** `attribute` in HCL. */
  LTarget?: string | undefined;
  /** `value` in HCL. */
  RTarget?: string | undefined;
  /** `operator` in HCL. */
  Operand?:
    | '='
    | '=='
    | 'is'
    | '!='
    | 'not'
    | '<'
    | '<='
    | '>'
    | '>='
    | 'regexp'
    | 'version'
    | 'semver'
    | 'set_contains'
    | 'set_contains_all'
    | 'set_contains_any'
    | 'distinct_hosts'
    | 'distinct_property'
    | 'is_set'
    | 'is_not_set'
    | undefined;
}
