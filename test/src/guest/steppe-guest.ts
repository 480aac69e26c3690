import { eventually } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { tarballs } from '../install/project.js';
import { root } from '../workspace/workspace-dirs.js';
import type { Guest } from './guest.js';

/** Emulation is slow. */
export const WITHIN_MS = 600_000;

const SERVER = `data_dir = "/var/lib/steppe"
bind_addr = "127.0.0.1"
advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }
server { enabled = true bootstrap_expect = 1 num_schedulers = 1 heartbeat_grace = "30m" }`;

const WORKER = `data_dir = "/var/lib/steppe-worker"
ports { http = 4656 }
client { servers = ["127.0.0.1:4647"] }
plugin "raw_exec" { config { enabled = true } }
plugin "docker" { config { shared_images = ["*"] gc { image = false } volumes { enabled = true } } }`;

/** Installs the packed programs. npm runs outside of the guest, which has no registry. */
export function installTarballs(prefix: string): void {
  const flags = ['--global', '--prefix', prefix, '--no-audit', '--no-fund'];
  execFileSync('npm', ['install', ...flags, ...tarballs('server', 'worker')], { cwd: prefix });
  cpSync(join(root, 'packaging'), join(prefix, 'src', 'packaging'), { recursive: true });
}

/** Starts a server and a client agent with the commands of the manual. */
export async function startUnits(guest: Guest): Promise<void> {
  await guest.run(`cd /usr/local/src
    mkdir /etc/steppe
    echo '${SERVER}' >/etc/steppe/server.hcl
    echo '${WORKER}' >/etc/steppe/worker.hcl
    useradd --system --user-group steppe
    cp packaging/systemd/*.service /etc/systemd/system/
    # In emulation, Node.js alone can take longer than their limit to start.
    mkdir /etc/systemd/system/steppe-.service.d
    printf '[Service]\\nTimeoutStopSec=300\\n' >/etc/systemd/system/steppe-.service.d/slow.conf
    systemctl daemon-reload
    systemctl enable --now steppe
    systemctl enable --now steppe-worker`);
  await eventually(WITHIN_MS, () =>
    guest.run(`sleep 1; curl -sf localhost:4646/v1/nodes | grep -q '"Status":"ready"'`),
  );
}

/** Calls the server's API: `GET`, or `PUT` with a body. */
export async function api<Reply>(guest: Guest, path: string, body?: object): Promise<Reply> {
  const put = body === undefined ? '' : `-X PUT --data-binary @- <<'END'\n${JSON.stringify(body)}\nEND`;
  return JSON.parse(await guest.run(`curl -sS --fail-with-body 'localhost:4646${path}' ${put}`)) as Reply;
}

/** In emulation, Node.js alone can take longer than the units' limit to start. */
const SLOW_STOP = '[Service]\nTimeoutStopSec=300';
/** In emulation, etcd answers too late for a server to be elected with the default timeouts. */
const SLOW_ETCD = `[Service]
ExecStartPre=+/bin/sed -i -e /raft_multiplier/d -e '/^server {/a raft_multiplier = 10 heartbeat_grace = "30m"' /etc/steppe/server.hcl`;

/** Lengthens the time limits of the agents that `init` and `join` will set up. */
export async function allowForEmulation(guest: Guest): Promise<void> {
  await guest.run(`cd /etc/systemd/system
      mkdir steppe.service.d steppe-.service.d
      echo '${SLOW_STOP}' | tee steppe.service.d/slow-stop.conf >steppe-.service.d/slow-stop.conf
      cat >steppe.service.d/slow-etcd.conf <<'END'\n${SLOW_ETCD}\nEND`);
}
