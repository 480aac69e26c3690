import { eventually } from '@steppe/testing';
import type { ApiClient } from '../kit/api-client.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import type { Cluster } from '../kit/cluster.js';
import { submitJob, waitForAllocation } from './console-agent.js';

const HOUR_NS = 3_600e9;

const job = (name: string, script: string, { ofJob = '', ofGroup = '' }): string => `
job "${name}" {
  ${ofJob}
  group "app" {
    ${ofGroup}
    task "program" {
      driver       = "raw_exec"
      kill_timeout = "1s"
      config {
        command = "/bin/sh"
        args    = ["-c", "${script}"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }
}`;

/** Crashes twice, and then runs. That is a crash loop for the next minutes, and the cause no longer changes. */
const LOOP = job('mailer', 'echo >> local/runs; [ $(wc -l < local/runs) -gt 2 ] && exec sleep 1000; exit 7', {
  ofGroup: `
    restart {
      attempts = 5
      delay    = "100ms"
    }
    update { max_parallel = 0 }`,
});

const checkout = (script: string): string =>
  job('checkout', script, {
    ofGroup: `
    restart { attempts = 0 }
    update {
      canary            = 1
      auto_revert       = true
      min_healthy_time  = "${script.startsWith('exit') ? '1m' : '0s'}"
      progress_deadline = "0s"
    }`,
  });

/** A drain waits for batch work until its deadline. */
const BACKUP = job('backup', 'exec sleep 1000', { ofJob: 'type = "batch"\n node_pool = "spare"' });

/** Starts the client agent `birch`, in a node pool of its own. */
export function startSpareNode(cluster: Cluster, server: BuiltAgent): Promise<BuiltAgent> {
  const config = `
     client {
       servers = ["${server.host}:4647"]
       node_pool = "spare"
       network_interface = "lo"
       options { "alloc_dir.mounts" = "false" "driver.denylist" = "docker,podman" }
       drain_on_shutdown { deadline = "1m" force = true }
     }
     plugin "raw_exec" { config { enabled = true } }`;
  return cluster.add({ name: 'birch', app: 'worker', config }).start();
}

async function stageRevert(agent: ApiClient): Promise<void> {
  await submitJob(agent, checkout('exec sleep 1000'));
  await eventually(async () => {
    const { Stable } = await agent.json<{ readonly Stable: boolean }>('/v1/job/checkout');
    if (!Stable) throw new Error('checkout has no stable version');
  });
  await submitJob(agent, checkout('exit 2'));
}

async function stageDrain(agent: ApiClient): Promise<void> {
  await agent.put('/v1/node/pools', { Name: 'spare' });
  await submitJob(agent, BACKUP);
  const path = await eventually(async () => `/v1/allocation/${await waitForAllocation(agent, 'backup')}`);
  const { NodeID } = await agent.json<{ readonly NodeID: string }>(path);
  const drain = { DrainSpec: { Deadline: 4 * HOUR_NS }, Meta: { message: 'kernel upgrade' } };
  await agent.put(`/v1/node/${NodeID}/drain`, drain);
}

/** Starts a crash loop, a canary that fails and is reverted, and a drain of the spare node. */
export async function stageIncident(agent: ApiClient): Promise<void> {
  await Promise.all([submitJob(agent, LOOP), stageRevert(agent), stageDrain(agent)]);
}
