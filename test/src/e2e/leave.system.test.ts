// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
/** With `env`, the reader does not repeat a command that fails. */
const steppe = (host: string, line: string): Promise<string> => reader.on(host, `env steppe ${line}`);
const refused = (host: string, line: string): Promise<string> => reader.refused(host, `steppe ${line}`);
const until = (line: string, pattern: RegExp): Promise<void> =>
  eventually(async () => expect(await steppe('desk', line)).toMatch(pattern));
const PEERS = 'operator raft list-peers';
const countVoters = async (host = 'desk'): Promise<number> => (await steppe(host, PEERS)).split(' true ').length - 1;
const untilVoters = (count: number): Promise<void> => eventually(async () => expect(await countVoters()).toBe(count));

/** Hosts share the cgroups of the real machine. */
const CGROUP = `leave-${randomUUID()}`;
const DATA = '/var/lib/steppe-worker';
const TRACES = `(ip -o link; ip netns; nft list tables; iptables -S; cat /proc/mounts; ps -eo args; ls /etc/systemd/system /sys/fs/cgroup/{,*/}) 2>&1 |
  grep -E 'nomad-[b]|[0-9]: v[0-9a-f]{8}@|id: [0-9]|ip stepp[e]|stepp[e]:|stepp[e]-(worker|task|name)|^/bin/sleep|^${CGROUP}' | grep -v defunct || true`;
const JOB = `job "web" {
  type = "system"
  constraint {
    attribute = "\${node.unique.name}"
    value = "client"
  }
  group "web" {
    network {
      mode = "bridge"
      port "http" {}
    }
    task "web" {
      driver = "exec"
      config {
        command = "/bin/sleep"
        args = ["9999"]
      }
    }
  }
}`;

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a cluster that shrinks', () => {
  beforeAll(async () => {
    await hosts.create({
      desk: '10.0.0.2',
      'server-1': '10.0.0.11',
      'server-2': '10.0.0.12',
      'server-3': '10.0.0.13',
      client: '10.0.0.21',
    });
    await reader.on('server and desk', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
    await reader.on(
      'client',
      'ln -s /run/shared/worker/main.mjs /usr/local/bin/steppe; iptables -P FORWARD DROP || true',
    );
    await steppe('server-1', 'init');
    await reader.on(
      'server-1',
      'cp -r .config untouched; XDG_CONFIG_HOME=~/untouched steppe connection export -management /run/shared/desk.json',
    );
    await steppe('desk', 'connection import /run/shared/desk.json');
    await steppe('server-2 and server-3', 'join -systemd 10.0.0.11 SERVER_TOKEN');
    await steppe('client', 'join -no-start 10.0.0.11 CLIENT_TOKEN');
    await reader.on(
      'client',
      `sed -i 's/^client {/&\\n  cgroup_parent = "${CGROUP}"/' /etc/steppe/worker.hcl; steppe start -systemd`,
    );
    await reader.on('desk', `echo '${JOB}' | steppe job run -detach -`);
    await untilVoters(3);
  });
  afterAll(() => hosts.remove());

  test('an export has all servers, and a token only on request', async () => {
    const exported = JSON.parse(await steppe('desk', 'connection export 2>/dev/null'));
    expect(exported).toMatchObject({ token: '', servers: [11, 12, 13].map((host) => `https://10.0.0.${host}:4646`) });
    expect(await refused('desk', 'connection export -policy=typo')).toContain('There is no policy "typo"');
    expect(await steppe('desk', 'acl token self -address=https://10.0.0.13:4646')).toContain('exported connection');
  });

  test('a client drains without a token, stays stopped, and returns eligible', async () => {
    await until('job allocs web', /run +running/);
    expect(await steppe('client', 'leave')).toContain('has left');
    expect(await steppe('desk', 'job allocs web')).not.toContain('running');
    await reader.on('client', 'systemctl boot; steppe leave -uninstall');
    expect(await reader.on('client', TRACES)).toBe('');
    const staged = `${DATA}/client/csi/node/disks/staging/default/db`;
    await reader.on('client', `mkdir -p ${staged}; mount -t tmpfs none ${staged}`);
    expect(await refused('client', 'leave')).toMatch(/CSI volumes are still mounted:\n.*staging\/default\/db/);
    expect(await steppe('client', 'leave -force -uninstall')).toMatch(
      /except those listed below[^]*default\/db: a mount/,
    );
    await reader.on('client', `umount ${staged}`);
    await steppe('client', 'join -systemd 10.0.0.11 CLIENT_TOKEN');
    expect(await steppe('desk', 'node status')).toContain(' eligible');
    await until('job allocs web', /run +running/);
  });

  test('an evicted client returns as a new node, and the server beside it stays', async () => {
    expect(await refused('server-3', 'leave -role=client')).toContain('has no client');
    await steppe('server-3', 'join -http-port=4656 10.0.0.11 CLIENT_TOKEN');
    await steppe('desk', `node evict $(steppe node status | awk '/server-3/ { print $1 }')`);
    await steppe('server-3', 'leave -role=client -force -delete-data');
    await reader.on('server-3', 'ls /etc/steppe | xargs', 'server-keys server.hcl');
    const [token] = /steppe\d+-client-\S+/.exec(await steppe('desk', 'join-token create -role=client')) ?? [];
    await steppe('server-3', `join -http-port=4656 10.0.0.11 ${token}`);
    expect(await steppe('server-3', 'leave -role=client')).toContain('leave -role=client -delete-data`');
    await steppe('server-3', 'leave -role=client -delete-data');
    expect(await countVoters()).toBe(3);
  });

  test('commands survive the first server, and no other one may leave meanwhile', async () => {
    await reader.on('server-1', 'systemctl poweroff');
    await reader.powerOn('server-1');
    // Its connection has not been used since `init`.
    await eventually(async () => expect(await countVoters('server-1')).toBe(3));
    await reader.on('server-1', 'ip link set eth0 down');
    expect(await steppe('desk', 'var put a b=c')).toContain('10.0.0.11:4646 does not answer; using');
    expect(await steppe('desk', 'env')).toMatch(/NOMAD_ADDR=https:\/\/10.0.0.1[23]/);
    expect(await refused('server-2', 'leave -force')).toContain(
      'no quorum without this server: server-1.global is down',
    );
    await reader.on('server-1', 'ip link set eth0 up; steppe start');
    await until('operator autopilot health', /./);
  });

  test('leaders leave until one is left, and a server returns', async () => {
    const findLeader = async (): Promise<string> =>
      /^(server-\d).* leader/m.exec(await steppe('desk', PEERS))?.[1] ?? '';
    const first = await findLeader();
    await steppe(first, 'leave');
    expect(await countVoters()).toBe(2);
    await steppe(await findLeader(), 'leave -delete-data');
    expect(await countVoters()).toBe(1);
    await steppe('desk', 'var put -force a b=d');
    const last = await findLeader();
    expect(await refused(last, 'leave -force')).toContain('is the last server');
    await steppe(first, `join 10.0.0.1${last.at(-1)} SERVER_TOKEN`);
    await untilVoters(2);
    await steppe(last, 'leave');
    expect(await steppe('desk', 'var get -item=b a 2>/dev/null')).toMatch(/^d/);
    expect(await steppe(first, 'leave -last-server')).toContain('leave -last-server -delete-data`');
    expect(await refused(first, 'leave -delete-data')).toContain('is the last server');
    expect(await refused('desk', 'status')).toContain('The saved connection /root/.config/steppe/connection.json');
  });

  test('a client without a region is uninstalled by force, and its data is not deleted through a mount', async () => {
    expect(await reader.on('client', TRACES)).toMatch(/nomad-b[^]*ip steppe[^]*secrets[^]*sleep[^]*leave-/);
    await reader.on('client', `mkdir -p disk/rows ${DATA}/host_volumes/{own,mounted}; systemctl stop steppe-worker`);
    expect(await refused('client', 'leave -uninstall')).toContain('add -force');
    expect(await steppe('client', 'leave -force -uninstall')).toMatch(
      /host_volumes\/own: a volume[^]*leave -force -delete-data`/,
    );
    expect(await reader.on('client', TRACES)).toBe('');
    await reader.on('client', `mount --bind disk ${DATA}/host_volumes/mounted`);
    await reader.on(
      'client',
      `mkdir -p ${DATA}/static/table; echo 'client { host_volume "db" { path = "'${DATA}'/static" } }' >>/etc/steppe/worker.hcl`,
    );
    // A task can leave a tree that is deeper than the longest path.
    await reader.on('client', `(cd ${DATA}/host_volumes/own; perl -e 'mkdir "d" x 200 and chdir "d" x 200 for 1..30')`);
    await reader.on('client', `touch ${DATA}/host_volumes/own/fixed; chattr +i ${DATA}/host_volumes/own/fixed`);
    expect(await refused('client', 'leave -force -delete-data')).toMatch(/own\/fixed[^]*repeat this command/);
    await reader.on('client', `chattr -i ${DATA}/host_volumes/own/fixed`);
    const output = await steppe('client', 'leave -force -delete-data');
    expect(output).toContain('host_volumes/mounted: a mount');
    expect(output).toContain('static: a directory or volume that you have configured');
    await reader.on(
      'client',
      `find /etc/steppe ${DATA} -mindepth 1 -printf '%f\\n' | sort | xargs`,
      'host_volumes mounted rows static table',
    );
  });
});
