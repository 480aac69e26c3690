import type { RemedyCluster } from './remedy-cluster.js';
import { edit, KILL, RESTART } from './server-steps.js';

export const WORKER_DATA = '/var/lib/steppe-worker';

/** Runs a script of `sed` on a client's configuration, and restarts its agent. */
export const reconfigure = (script: string): string =>
  `sed -i '${script}' /etc/steppe/worker.hcl; ${KILL.replaceAll('/var/lib/steppe', WORKER_DATA)}; steppe-worker start`;

/** Founds a region that notices absent nodes within seconds. */
export async function initImpatient(cluster: RemedyCluster): Promise<void> {
  await cluster.init('-single');
  await cluster.on('s1', `${edit('s/^server {/&\\n min_heartbeat_ttl = "1s"\\n heartbeat_grace = "8s"/')}; ${RESTART}`);
}

/** The command that submits a job whose task runs a script, and then idles. */
export const submit = (name: string, script: string, { job = '', group = '', task = '' } = {}): string =>
  `echo 'job "${name}" {
  ${job}
  group "main" {
    ${group}
    task "main" {
      driver = "exec"
      config {
        command = "/bin/sh"
        args    = ["-ec", "${script}; exec sleep infinity"]
      }
      ${task}
    }
  }
}' | steppe job run -detach -`;

/** Leaves 3 % of the disk free, so that the agent can still write. */
export const FILL_DISK =
  'mount -o remount,size=400m /var/lib; fallocate -l $(($(df -m --output=avail /var/lib | tail -1) - 12))M /var/lib/ballast';
export const FREE_DISK = 'rm /var/lib/ballast; mount -o remount,size=4g /var/lib';

/** Batch work keeps a drain from completing. */
export const startDrain = (
  node: string,
): string => `${submit('work', 'true', { job: `type = "batch"\nconstraint {\nattribute = "\${node.unique.name}"\nvalue = "${node}"\n}` })}
until [[ $(steppe job allocs work) == *running* ]]; do sleep 0.2; done
steppe node drain -enable -yes -detach -no-deadline ${node}`;
