import { block, type JobParts } from './job-api.js';
import type { UnsupportedSettings } from './setting-row.js';

/** A use of a supported key that has no effect, or that keeps allocations from running. */
export interface KeyLimit {
  /** For `docs/reference/missing.md`. */
  readonly use: string;
  readonly outcome: Exclude<UnsupportedSettings['outcome'], 'refused'> | 'fails on the node' | 'ends at once';
  readonly example: JobParts;
  /** A part of the warning. */
  readonly warning: string;
}

const SYSBATCH = 'type = "sysbatch"\n';
const HOST = ['type = "host"', 'source = "a"'];
const LABELED_MOUNT = block('volume_mount', 'volume = "v"', 'destination = "/data"', 'selinux_label = "z"');

export const JOB_KEY_LIMITS: readonly KeyLimit[] = [
  {
    use: '`cni` in a `network` without the mode `cni/NAME`',
    outcome: 'ignored',
    example: { group: block('network', block('cni', 'args = { a = "b" }')) },
    warning: 'cni of a network',
  },
  {
    use: '`network` with a `mode` other than `host`, `bridge`, `none` and `cni/NAME`, or a CNI network that only a later block names',
    outcome: 'not placed',
    example: { group: block('network', 'mode = "overlay"') },
    warning: 'cannot be placed with: network mode',
  },
  {
    use: '`hostname` of a `network` with the mode `host`',
    outcome: 'fails on the node',
    example: { group: block('network', 'hostname = "web"') },
    warning: 'hostname, which the network mode "host" does not support',
  },
  {
    use: '`hostname` of a `network` in a group with a `raw_exec`, `exec`, `java` or `node` task',
    outcome: 'fails on the node',
    example: { group: block('network', 'mode = "bridge"', 'hostname = "web"') },
    warning: 'hostname, which the driver "raw_exec" of task "t" does not support',
  },
  {
    use: '`artifact` with a `source` in Mercurial (`hg::…`)',
    outcome: 'fails on the node',
    example: { task: block('artifact', 'source = "hg::https://example.com/repository"') },
    warning: 'artifact from "hg::", which is not supported',
  },
  {
    use: '`artifact` with a `source` in Google Cloud Storage (`gcs::…`)',
    outcome: 'fails on the node',
    example: { task: block('artifact', 'source = "gcs::https://example.com/bucket/file"') },
    warning: 'artifact from "gcs::", which is not supported',
  },
  {
    use: '`lifecycle` that makes every task of a group a sidecar or a poststop task',
    outcome: 'ends at once',
    example: { task: block('lifecycle', 'hook = "prestart"', 'sidecar = true') },
    warning: 'has only sidecars and poststop tasks',
  },
  {
    use: '`volume` with a `type` other than `host` and `csi`',
    outcome: 'ignored',
    example: { group: block('volume "v"', 'type = "nfs"') },
    warning: 'volume "v" of type "nfs"',
  },
  {
    use: '`volume_mount` without `volume`',
    outcome: 'ignored',
    example: { task: block('volume_mount', 'destination = "/data"') },
    warning: 'volume_mount without a volume',
  },
  {
    use: '`selinux_label` of a `volume_mount` for other drivers than `podman`',
    outcome: 'ignored',
    example: { group: block('volume "v"', ...HOST), task: LABELED_MOUNT },
    warning: 'selinux_label of a volume_mount',
  },
  {
    use: '`selinux_label` for a `volume` with `read_only`, because relabeling changes its files',
    outcome: 'ignored',
    example: { group: block('volume "v"', ...HOST, 'read_only = true'), task: LABELED_MOUNT },
    warning: 'selinux_label for a read-only volume',
  },
  {
    use: '`consul` with default values: tasks get no token of Consul',
    outcome: 'ignored',
    example: { task: 'consul {}' },
    warning: 'Tasks start without: consul',
  },
  {
    use: '`dns` for the drivers `raw_exec` and `node`, except in a sandbox',
    outcome: 'ignored',
    example: { group: block('network', block('dns', 'servers = ["192.0.2.53"]')) },
    warning: 'Tasks start without: dns',
  },
  {
    use: '`mode`, `hostname` and `dns` in a second `network` of a group',
    outcome: 'ignored',
    example: { group: block('network') + block('network', 'mode = "bridge"') },
    warning: 'in a second network',
  },
  {
    use: '`memory_max` without memory oversubscription in the scheduler configuration',
    outcome: 'ignored',
    example: { resources: 'memory_max = 1000' },
    warning: 'memory_max value will be ignored',
  },
  {
    use: '`canary` and `auto_revert` with `max_parallel = 0`',
    outcome: 'ignored',
    example: { job: block('update', 'max_parallel = 0', 'canary = 1') },
    warning: 'with max_parallel = 0',
  },
  {
    use: '`affinity` in a `sysbatch` job',
    outcome: 'ignored',
    example: { job: SYSBATCH, task: block('affinity', 'attribute = "${node.class}"', 'value = "a"') },
    warning: 'affinity in a sysbatch job',
  },
  {
    use: '`spread` in a `sysbatch` job',
    outcome: 'ignored',
    example: { job: SYSBATCH + block('spread', 'attribute = "${node.class}"') },
    warning: 'spread in a sysbatch job',
  },
  {
    use: '`reconcile` of `disconnect` in a `system` or `sysbatch` job',
    outcome: 'ignored',
    example: { job: SYSBATCH, group: block('disconnect', 'reconcile = "keep_original"') },
    warning: 'reconcile of disconnect',
  },
  {
    use: '`sidecar` with `hook = "poststop"`',
    outcome: 'ignored',
    example: { task: block('lifecycle', 'hook = "poststop"', 'sidecar = true') },
    warning: 'sidecar with the hook poststop',
  },
  {
    use: '`dispatch_payload` in a job that is not `parameterized`',
    outcome: 'ignored',
    example: { task: block('dispatch_payload', 'file = "input"') },
    warning: 'dispatch_payload in a job that is not parameterized',
  },
  {
    use: '`aud` of the default `identity`',
    outcome: 'ignored',
    example: { task: block('identity', 'aud = ["sts"]') },
    warning: 'aud of the default identity',
  },
  {
    use: '`meta`, `canary_meta`, `tagged_addresses`, `weights`, `enable_tag_override` and `kind` of a service with `provider = "nomad"`',
    outcome: 'ignored',
    example: { group: block('service', 'provider = "nomad"', 'meta { a = "1" }') },
    warning: 'meta of a service',
  },
  {
    use: '`tagged_addresses`, `weights`, `enable_tag_override` and `kind` of a service if no node has Consul',
    outcome: 'ignored',
    example: { group: block('service', 'weights { passing = 2 }') },
    warning: 'without Consul, these settings of services are ignored: weights',
  },
  {
    use: '`address_mode = "alloc_ipv6"` outside of CNI networks: the IPv4 address is used',
    outcome: 'ignored',
    example: { group: block('service', 'provider = "nomad"', 'port = "80"', 'address_mode = "alloc_ipv6"') },
    warning: 'IPv6 in address_mode',
  },
];
