import type { Advice, RemedyCluster } from './remedy-cluster.js';

/** Runs a script of `sed` on a server's configuration. */
export const edit = (script: string): string => `sed -i '${script}' /etc/steppe/server.hcl`;

export const signal = (name: string): string => `kill -${name} $(cat /var/lib/steppe/agent.pid)`;

/** Leaves the etcd member running. */
export const KILL = `${signal('KILL')}; while grep -qs '^State:.[^Z]' /proc/$(cat /var/lib/steppe/agent.pid)/status; do sleep 0.1; done`;
export const RESTART = `${KILL}; steppe start`;

/** Follows the advice to create a token on s1, and to join with it. */
export async function joinAsAdvised(cluster: RemedyCluster, { run }: Advice, name: string): Promise<void> {
  await run(name, 'ADDRESS TOKEN', cluster.joinValues(await run('s1', 'join-token create')));
}
