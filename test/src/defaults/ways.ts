import { eventually, writeFiles } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { copySteppe } from '../machine/workstation.js';
import { MANAGEMENT_TOKEN } from '../upgrade/region-operator.js';
import { LAST_RELEASE } from '../upgrade/releases.js';
import { root } from '../workspace/workspace-dirs.js';
import { MACHINE, type RegionOnHosts } from './region-on-hosts.js';

/** A way to start a region. Afterwards, `steppe` on the machine has all rights. */
export interface Way {
  readonly name: string;
  readonly hasAcls: boolean;
  readonly start: (region: RegionOnHosts) => Promise<void>;
}

/** Hosts share the cgroups and the disk of the real machine. These settings change no protection. */
const sharing = (): string => `cgroup_parent = "ways-${randomUUID()}" gc_disk_usage_threshold = 100`;
const addSharing = (): string => `sed -i '/cgroup_parent/d; s/^client {/&\\n  ${sharing()}/' /etc/steppe/worker.hcl`;

const LINK = 'ln -sf /run/shared/server/main.mjs /usr/local/bin/steppe';
const AGENT = 'steppe agent -config=/etc/agent.hcl';
const ACLS = 'acl { enabled = true }';
const BOOTSTRAP = `NOMAD_TOKEN=$(steppe acl bootstrap -t '{{ .SecretID }}')`;

const EMBEDDING = `import { availableParallelism } from 'node:os';
import { diskFiles, loadAgentConfig, machineInterfaces } from '${root}/packages/config/dist/index.js';
import { createServerAgent } from '${root}/apps/server/dist/bundle/index.mjs';

const { config } = loadAgentConfig(
  { flags: { config: ['/etc/agent.hcl'] }, environment: process.env },
  { files: diskFiles, interfaces: machineInterfaces, cpuCount: availableParallelism() },
);
await createServerAgent({ config }).start();`;
/** The hosts hide /root and /var/lib, where the checkout may be. */
const SHOW_CHECKOUT = `[ -d ${root} ] || { mkdir -p /run/real ${root}; mount --bind / /run/real; mount --bind /run/real${root} ${root}; }`;

/** Starts an agent with the fewest lines that Nomad needs. */
async function startByHand(region: RegionOnHosts, program: string, lines: string): Promise<void> {
  await region.run(`${LINK}; cat > /etc/agent.hcl <<'END'
data_dir = "/var/lib/agent"
server { enabled = true bootstrap_expect = 1 }
client { enabled = true ${sharing()} }
${lines}
END
setsid -f ${program} > /run/agent.log 2>&1`);
  await eventually(() =>
    region.run('env curl -sf http://127.0.0.1:4646/v1/agent/health || { cat /run/agent.log; false; }'),
  );
}

export const WAYS: readonly Way[] = [
  {
    name: 'a configuration of Nomad',
    hasAcls: true,
    start: async (region) => {
      await startByHand(region, AGENT, ACLS);
      await region.run(BOOTSTRAP);
    },
  },
  { name: 'a configuration without ACLs', hasAcls: false, start: (region) => startByHand(region, AGENT, '') },
  {
    name: 'init and join',
    hasAcls: true,
    start: async (region) => {
      region.url = `https://${MACHINE}:4646`;
      const joining = (flags = ''): string => `steppe join -http-port=4656 ${flags} ${MACHINE} $token`;
      await region.run(`${LINK}; steppe init -single
        token=$(steppe join-token create -role=client | grep -o 'steppe1-\\S*' | head -n 1)
        ${joining('-no-start')}; ${addSharing()}; ${joining()}`);
    },
  },
  {
    name: 'machine add',
    hasAcls: true,
    start: async (region) => {
      region.url = `https://${MACHINE}:4646`;
      await region.hosts.startSsh();
      copySteppe(join(region.hosts.shared, 'this'));
      writeFiles(region.hosts.shared, { 'steppe-worker.before': addSharing() });
      await region.run('cp /run/shared/steppe-worker.before /run');
      await region.run(`node /run/shared/this/bundle/main.mjs machine add -single -client root@${MACHINE}`, 'outsider');
    },
  },
  {
    name: 'the state of the last release',
    hasAcls: true,
    start: async (region) => {
      const archive = `${LAST_RELEASE}-lmdb.tar.gz`;
      await region.run(`${SHOW_CHECKOUT}; mkdir /var/lib/agent; NOMAD_TOKEN=${MANAGEMENT_TOKEN}
        tar -xzf ${root}/test/stored-data/${archive} -C /var/lib/agent --no-same-owner --strip-components=1 s1/server`);
      await startByHand(region, AGENT, ACLS);
      // The recorded node would get volumes until its heartbeat is overdue.
      const nodes = await region.read<readonly { ID: string; Name: string }[]>('/v1/nodes');
      await region.run(`steppe operator api -X PUT /v1/node/${nodes.find(({ Name }) => Name === 's1')?.ID}/purge`);
    },
  },
  {
    name: 'an embedded agent',
    hasAcls: true,
    start: async (region) => {
      writeFiles(region.hosts.shared, { 'embedding.mjs': EMBEDDING });
      await region.run(SHOW_CHECKOUT);
      await startByHand(region, 'node /run/shared/embedding.mjs', ACLS);
      await region.run(BOOTSTRAP);
    },
  },
];
