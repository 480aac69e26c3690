import type { AgentConfig } from '../schema/agent-schema.js';

const REGION = 'server.default_scheduler_config.safeguards';

/**
 * Finds a setting that tries to turn off a safeguard, and returns its key and a message. The settings are still
 * accepted as true, because the files of 0.6.0 contain them.
 */
export function safeguardProblem({ client, server }: AgentConfig): readonly [string, string] | undefined {
  const { holdCsiVolumes, keepMountFlags, haltDrains, haltRestarts, strictNamespaces } =
    server.defaultSchedulerConfig.safeguards;
  const isOn = (option: string): boolean => client.options[option] !== 'false';
  const remedies = [
    ['client.hold_host_volumes', client.holdHostVolumes, 'create an empty directory to give up the data of a volume'],
    ['client.options.secret.restart_on_expiry', isOn('secret.restart_on_expiry'), 'give a secret a longer lease'],
    ['client.options.secret_programs.check_owner', isOn('secret_programs.check_owner'), 'let root own the programs'],
    [`${REGION}.hold_csi_volumes`, holdCsiVolumes, 'free a volume with `steppe volume detach -force`'],
    [`${REGION}.keep_mount_flags`, keepMountFlags, "put flags into the volume's mount_options"],
    [`${REGION}.halt_drains`, haltDrains, 'force a drain with `steppe node drain -enable -force`'],
    [`${REGION}.halt_restarts`, haltRestarts, 'restart all instances with `steppe job restart`'],
    [`${REGION}.strict_namespaces`, strictNamespaces, 'allow the network mode "host", or pass -shared-namespace'],
  ] as const;
  const [key, , remedy] = remedies.find(([, isKept]) => !isKept) ?? [];
  return key && [key, `${key} can only be true, because the safeguards always apply; remove it, and ${remedy}`];
}
