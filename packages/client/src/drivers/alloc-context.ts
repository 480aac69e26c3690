import type { AllocatedPort, NodeResources } from '@steppe/domain';

/** What a driver needs to know about a task's allocation if it isolates the task from the machine. */
export interface AllocContext {
  readonly folders: {
    /** The allocation's directory, which contains all others. */
    readonly allocation: string;
    /** Shared by the tasks of the allocation. */
    readonly shared: string;
    readonly local: string;
    readonly secrets: string;
  };
  /** Whether the agent may create mounts in these directories; default false. */
  readonly canMount?: boolean;
  /** The view of the files for which the agent has prepared the task's directories and variables. */
  readonly fileSystem?: DriverAbilities['fileSystem'];
  readonly origin: TaskOrigin;
  /** Ports of the group, with the address of the node on which each was reserved. */
  readonly ports: readonly AllocatedPort[];
  /** Ports of the task-level network, which old jobs use instead of group ports. */
  readonly taskPorts?: readonly AllocatedPort[] | undefined;
  /** Volumes that the task mounts. */
  readonly mounts: readonly TaskMount[];
  /** The network that the tasks of the group share; `undefined` if they use the node's. */
  readonly network?: GroupNetwork | undefined;
  /** Name servers and search domains of the group; `undefined` for the node's. */
  readonly dns?: DnsSettings | undefined;
  /**
   * Replaces the node's `/etc/resolv.conf` in the group's network, if none of its servers can be reached from there, or
   * the agent serves DNS.
   */
  readonly fallbackDns?: DnsSettings | undefined;
  /**
   * For containers: settings with the agent's own DNS server. They replace the others in the networks of the group and the
   * node and in the engine's default network, which can reach it.
   */
  readonly agentDns?: DnsSettings | undefined;
  /** Numbers of the processor cores that are reserved for the task. */
  readonly cores: readonly number[];
  /** The node's CPU resources, to which the task's shares are relative. Always present when the agent starts a task. */
  readonly processors?: Pick<NodeResources, 'cpuShares' | 'totalCores'>;
}

/** Where a task comes from. */
export interface TaskOrigin {
  readonly namespace: string;
  readonly jobId: string;
  readonly jobName: string;
  /** Empty without a parent. */
  readonly parentJobId: string;
  readonly group: string;
  readonly nodeId: string;
  readonly nodeName: string;
}

/** A directory of the node that a task sees at another path. */
export interface TaskMount {
  /** Absolute path on the node. */
  readonly source: string;
  /** Absolute path in the task. */
  readonly target: string;
  readonly readOnly: boolean;
  /** The mount propagation mode. */
  readonly propagation: 'private' | 'host-to-task' | 'bidirectional';
  /** `z` or `Z` if the driver may relabel the source for SELinux. */
  readonly selinuxLabel?: string;
  /** Whether the task must also see the mounts that exist below the source; default: the driver decides. */
  readonly isRecursive?: boolean;
  /** Whether the source is a block device, which the task may open; default false. */
  readonly isDevice?: boolean;
}

/** The network namespace that the tasks of a group share. */
export interface GroupNetwork {
  /** Path of the network namespace, for `nsenter --net`. */
  readonly namespace: string;
  /** The pause container that holds the network; `undefined` if the agent has created the namespace itself. */
  readonly containerId?: string | undefined;
  /** Address of the group in its network; empty without one. */
  readonly address: string;
  readonly hostname: string;
  /** Only CNI networks have IPv6. If the group has no IPv4 address, this is also its `address`. */
  readonly addressIpv6?: string | undefined;
  /** The interface with the address. Only CNI networks name it; in others it is `eth0`. */
  readonly interfaceName?: string | undefined;
  /** The settings of a CNI network, which the job's `dns` block replaces. */
  readonly dns?: DnsSettings | undefined;
}

/** Complete DNS settings; those that the job omits are the node's. */
export interface DnsSettings {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

/** Address of a task in a network that its driver has created. */
export interface DriverNetwork {
  readonly address: string;
  /** Whether services should register this address instead of the node's. */
  readonly isAdvertised: boolean;
  /** Port in the task by label. */
  readonly ports: Readonly<Record<string, number>>;
}

/** What a driver can do for a task beyond running it. */
export interface DriverAbilities {
  /** `own`: the task sees `/alloc`, `/local` and `/secrets` instead of the node's paths, and can mount volumes. */
  readonly fileSystem: 'node' | 'own';
  /** Whether tasks can join the network of their group. */
  readonly groupNetwork: boolean;
  /** Whether the group's host name applies to the tasks. */
  readonly hostname: boolean;
  /**
   * `node` (default): tasks get the visible part of the agent's environment; `own`: only their own variables and
   * Nomad's, because they bring their own image.
   */
  readonly environment?: 'node' | 'own';
  /**
   * For drivers with filesystem isolation whose tasks run as host users: the user of a task that names none. The agent
   * makes that user the owner of the task's files.
   */
  readonly defaultUser?: string;
  /** A variable that gets the port to listen on, if the group has exactly one. The job's own value takes precedence. */
  readonly portVariable?: string;
}

/** Abilities of drivers that do not state any. */
export const PLAIN_DRIVER: DriverAbilities = { fileSystem: 'node', groupNetwork: false, hostname: false };
