import type { AgentConfig } from '../schema/agent-schema.js';

const SAFEGUARDS = [
  ['holdCsiVolumes', 'hold_csi_volumes', 'two writers corrupt a volume', 'free one with `steppe volume detach -force`'],
  [
    'keepMountFlags',
    'keep_mount_flags',
    "a job's flags could divert a volume's secrets",
    "put flags into the volume's mount_options",
  ],
  [
    'haltDrains',
    'halt_drains',
    'a drain would stop the last healthy instances',
    'force one with `steppe node drain -enable -force`',
  ],
  [
    'haltRestarts',
    'halt_restarts',
    'a bad secret would stop every instance',
    'restart them all with `steppe job restart`',
  ],
  [
    'strictNamespaces',
    'strict_namespaces',
    'namespaces are kept apart',
    'allow the network mode "host" in a namespace, or export a credential with -shared-namespace',
  ],
] as const;

/** The key and the message of a safeguard of the region that is turned off. */
export function regionSafeguardProblem({ server }: AgentConfig): readonly [string, string] | undefined {
  const [, name, reason, remedy] = SAFEGUARDS.find(([field]) => !server.defaultSchedulerConfig.safeguards[field]) ?? [];
  const key = `server.default_scheduler_config.safeguards.${name}`;
  return name && [key, `${key} can only be true, because ${reason}; remove it, and ${remedy}`];
}
