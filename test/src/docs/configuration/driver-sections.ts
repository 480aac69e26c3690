import type { Section } from './section.js';

const DENIED_IDS = {
  denied_host_uids: 'User IDs that tasks may not run as, such as `"0,1000-2000"`.',
  denied_host_gids: 'Group IDs that tasks may not run with.',
};

const OF_CONTAINERS: Section['keys'] = {
  allow_caps: 'Capabilities that tasks may have, or `"all"`.',
  allow_devices: 'Devices of the node that tasks may use; `*` is a wildcard.',
  allow_foreign_namespaces:
    'Lets containers join the network and other Linux namespaces of containers outside their allocation.',
  allow_unconfined: 'Lets tasks disable or replace the seccomp, AppArmor and SELinux confinement of their containers.',
  shared_images: [
    'Images of the node that any job may use [without a pull](../jobs/containers.md#images); `*` is a wildcard.',
    'none; with `-dev`, all',
  ],
  pids_limit: 'Default and maximum number of processes and threads in a container; `-1` or `0` for no limit.',
  'volumes.enabled': 'Lets tasks mount paths outside their allocation, and volumes of the engine.',
  'volumes.selinuxlabel': "SELinux label, such as `z`, for a task's bind mounts.",
  'auth.config': "File with registry credentials, in the format of Docker's `config.json`.",
  'auth.helper': 'Asks the program `docker-credential-<helper>` for registry credentials.',
  extra_labels:
    'Further labels for containers: `job_name`, `job_id`, `parent_job_id`, `task_group_name`, `task_name`, `namespace`, `node_name`; `*` is a wildcard.',
  disable_log_collection: "Does not copy the output of containers to their tasks' logs.",
  infra_image: 'Image of the container that holds the network of a group.',
  'gc.container': 'Removes a container when its task ends.',
};

const allowedModes = (kind: string): string =>
  `Values of \`${kind}_mode\` that tasks may use without \`allow_privileged\`.`;

const driver = (name: string, opening: string, keys: Section['keys']): Section => ({
  block: `plugin.${name}.config`,
  title: `\`plugin "${name}"\``,
  opening: `Keys of \`plugin "${name}" { config { … } }\`. ${opening}`,
  keys,
});

/** The settings of the built-in task drivers. */
export const DRIVER_SECTIONS: readonly Section[] = [
  driver('raw_exec', 'See [the `raw_exec` driver](../jobs/raw-exec-driver.md).', {
    enabled: 'Enables the driver, whose tasks run without isolation.',
    denied_envvars: 'Environment variables that no task gets; `*` is a wildcard.',
    ...DENIED_IDS,
  }),
  driver('exec', 'See [the `exec` driver](../jobs/exec-driver.md).', {
    allow_caps:
      'Capabilities that tasks may have, or `"all"`. Unless it is set, tasks that do not run as root are limited to `audit_write`, `net_bind_service`, `setpcap` and `sys_chroot`.',
    default_pid_mode: 'PID namespace of a task without `pid_mode`: `private` or `host`.',
    seccomp: 'The [seccomp filter](../jobs/exec-driver.md#system-calls) of tasks: `default`, `strict` or `off`.',
    default_ipc_mode: 'IPC namespace of a task without `ipc_mode`: `private` or `host`.',
    'allowed_modes.pid': '`["host"]` lets tasks ask for the PID namespace of the node.',
    'allowed_modes.ipc': '`["host"]` lets tasks ask for the IPC namespace of the node.',
    ...DENIED_IDS,
  }),
  driver('java', 'See [the `java` driver](../jobs/java-driver.md). The other keys of `plugin "exec"` apply too.', {
    allow_caps: ['Capabilities that tasks may have, or `"all"`.', 'that of `exec`'],
    default_pid_mode: ['PID namespace of a task without `pid_mode`: `private` or `host`.', 'that of `exec`'],
    default_ipc_mode: ['IPC namespace of a task without `ipc_mode`: `private` or `host`.', 'that of `exec`'],
  }),
  driver('node', 'See [Sandboxed Node.js tasks](../jobs/node-sandbox.md).', {
    allowed_isolation:
      'Values of `isolation` that tasks may use. Only `sandbox` confines them. With an unrestricted `raw_exec` or `-dev`, the default is all.',
  }),
  driver('docker', 'See [Containers](../jobs/containers.md).', {
    endpoint: ['URL of the container engine.', '`DOCKER_HOST`, `"unix:///var/run/docker.sock"`, or a rootless socket'],
    'tls.ca': 'PEM file of the CA of `endpoint`.',
    'tls.cert': 'PEM file of the client certificate for `endpoint`.',
    'tls.key': "PEM file of that certificate's private key.",
    allow_privileged: 'Allows privileged containers, all devices and all namespace modes.',
    allow_runtimes: 'OCI runtimes that tasks may select.',
    'allowed_modes.pid': allowedModes('pid'),
    'allowed_modes.ipc': allowedModes('ipc'),
    'allowed_modes.userns': allowedModes('userns'),
    'allowed_modes.uts': allowedModes('uts'),
    ...OF_CONTAINERS,
    'gc.image': 'Removes an image that no task uses any more.',
    'gc.image_delay': 'Delay before an unused image is removed.',
    'gc.dangling_containers.enabled': 'Removes containers of allocations that the node no longer tracks.',
    'gc.dangling_containers.period': 'Interval between searches for them.',
    'gc.dangling_containers.creation_grace': 'Age below which a container is never removed in this way.',
    'gc.dangling_containers.dry_run': 'Only logs dangling containers.',
    image_pull_timeout: 'Time limit for pulling an image, unless the task sets one.',
    infra_image_pull_timeout: 'Time limit for pulling `infra_image`.',
    pull_activity_timeout: 'Time without progress after which a pull is aborted.',
    'logging.type': 'Logging driver of the engine for tasks that choose none.',
    'logging.config': 'Options of that driver; a `logging` block drops the default ones.',
    oom_score_adj: 'OOM score adjustment of tasks that set none.',
    container_exists_attempts: 'Number of attempts to create a container whose name is taken.',
  }),
  {
    ...driver(
      'podman',
      '`plugin "nomad-driver-podman"` is an alias, in which errors are only warnings. See [Containers](../jobs/containers.md).',
      {
        socket_path: ["Path or URL of Podman's socket.", "`CONTAINER_HOST`, or the socket of the agent's user"],
        client_http_timeout: ['Timeout of a request to Podman.', '`"5m"`'],
        allow_privileged: 'Allows privileged containers, all devices, and all capabilities unless `allow_caps` is set.',
        ...OF_CONTAINERS,
        'logging.driver': ['Logging driver of the engine for tasks that choose none.', "the engine's"],
        'logging.options': 'Options of that driver.',
        dns_servers: 'Name servers of containers.',
      },
    ),
    resembles: 'plugin.docker.config',
  },
];
