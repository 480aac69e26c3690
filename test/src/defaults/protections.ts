import { expect } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { MACHINE, OUTSIDER, type RegionOnHosts } from './region-on-hosts.js';

/** What an operator, a job or a stranger can observe, however the region was started. */
export interface Protection {
  readonly name: string;
  readonly needsAcls?: boolean;
  readonly check: (region: RegionOnHosts) => Promise<void>;
}

/** What the machine has before its agents start, and what no job may get. */
export const SECRETS_OF_MACHINE = `DATABASE_URL=postgres://shop:made-up@db/shop
echo 'default login node password made-up' > ~/.netrc
install -m 600 ~/.netrc /etc/only-for-root`;

const shell = (script: string): string =>
  `driver = "exec"\nconfig {\ncommand = "/bin/sh"\nargs = ["-c", ${JSON.stringify(script)}]\n}`;

const readingTask = (config: string): string => `driver = "node"
config {\nmodule = "local/main.js"\nrun = "program"\n${config}\n}
template {
  destination = "local/main.js"
  data = "require('fs').readFile('/etc/only-for-root', (error) => console.log(error ? 'refused' : 'read'))"
}`;

const LOGIN_ECHO = `require('http').createServer((request, reply) => reply.end('login: ' + request.headers.authorization)).listen(8000)`;

const STRANGER = `data_dir = "/var/lib/stranger"
name = "stranger"
insecure = true
ports { http = 5646 rpc = 5647 serf = 5648 }
server { enabled = true bootstrap_expect = 1 }`;

export const PROTECTIONS: readonly Protection[] = [
  {
    name: 'another host gets the health, but neither variables nor metrics',
    check: async (region) => {
      await region.run('steppe var put shop/db password=made-up');
      const paths = ['/v1/agent/health', '/v1/var/shop/db', '/v1/metrics'];
      expect(await Promise.all(paths.map((path) => region.statusForOutsider(path)))).toEqual(['200', '403', '403']);
    },
  },
  {
    name: 'a process of the machine cannot join as a server',
    check: async (region) => {
      await region.run(`echo '${STRANGER}' > /run/stranger.hcl
        setsid -f steppe agent -config=/run/stranger.hcl > /run/stranger.log 2>&1`);
      const asStranger = 'env -i PATH="$PATH" NOMAD_ADDR=http://127.0.0.1:5646 steppe';
      await eventually(() => region.run(`${asStranger} server members`));
      expect(await region.try('machine', `${asStranger} server join ${MACHINE}:4648`)).toMatchObject({ code: 1 });
      await region.run(`pkill -f '[-]config=/run/stranger'`);
      expect(await region.run('steppe server members')).not.toContain('stranger');
    },
  },
  {
    name: 'a task of the node driver cannot read the files of root',
    check: async (region) => {
      await region.submit('sandboxed', readingTask(''));
      expect(await region.outputOf('sandboxed')).toBe('refused');
    },
  },
  {
    name: 'a task that leaves the sandbox does not run, and its author learns the line',
    check: async (region) => {
      await region.submit('unsandboxed', readingTask('isolation = "process"'));
      await eventually(async () =>
        expect((await region.run('steppe job status unsandboxed')) + (await region.eventsOf('unsandboxed'))).toContain(
          'allowed_isolation',
        ),
      );
    },
  },
  {
    name: 'a task gets neither the variables of the agent nor a user namespace',
    check: async (region) => {
      await region.submit('confined', shell('echo "[$DATABASE_URL] $(unshare --user echo unshared || echo refused)"'));
      expect(await region.outputOf('confined')).toBe('[] refused');
    },
  },
  {
    name: 'a host that a job names does not get the login of the node',
    check: async (region) => {
      await region.run(`setsid -f node -e "${LOGIN_ECHO}" > /dev/null 2>&1`, 'outsider');
      await eventually(() => region.run(`env curl -sf http://${OUTSIDER}:8000`));
      await region.submit(
        'download',
        `${shell('cat local/echo')}\nartifact { source = "http://${OUTSIDER}:8000/echo" }`,
      );
      expect(await region.outputOf('download')).toBe('login: undefined');
    },
  },
  {
    name: 'a password keeps its number sign',
    check: async (region) => {
      const template = 'template {\ndestination = "secrets/env"\nenv = true\ndata = "WORD=abc#def"\n}';
      await region.submit('password', `${shell('echo $WORD')}\n${template}`);
      expect(await region.outputOf('password')).toBe('abc#def');
    },
  },
  {
    name: 'a ban of the host network refuses a job that names no network',
    check: async (region) => {
      await region.run(`printf 'name = "banned"\\ncapabilities { disabled_network_modes = ["host"] }' > /run/banned.hcl
        steppe namespace apply /run/banned.hcl`);
      expect(await region.submit('unnamed', shell('true'), 'namespace = "banned"')).toEqual({
        code: 1,
        output: expect.stringContaining('host'),
      });
    },
  },
  {
    name: 'a namespace with a stopped job is not deleted',
    check: async (region) => {
      await region.run('steppe namespace apply used');
      await region.submit('leftover', shell('true'), 'namespace = "used"\ndatacenters = ["nowhere"]');
      await region.run('steppe job stop -detach -yes -namespace=used leftover');
      expect(await region.try('machine', 'steppe namespace delete used')).toEqual({
        code: 1,
        output: expect.stringContaining('leftover'),
      });
    },
  },
  {
    name: 'a policy for all namespaces does not read the variables of the ingress',
    needsAcls: true,
    check: async (region) => {
      await region.run(`steppe ingress enable -detach -program=/bin/true -acme-server=https://127.0.0.1:14000/dir
        steppe var put -namespace=steppe-ingress key pem=made-up; steppe var put -force open word=public
        echo 'namespace "*" { variables { path "*" { capabilities = ["read"] } } }' | steppe acl policy apply all -`);
      const token = await region.run(`steppe acl token create -policy=all -t '{{ .SecretID }}'`);
      expect(await region.run(`steppe var get -token=${token} -item=word open`)).toBe('public');
      expect(await region.try('machine', `steppe var get -token=${token} -namespace=steppe-ingress key`)).toEqual({
        code: 1,
        output: expect.stringContaining('403'),
      });
    },
  },
  {
    name: 'a volume whose directory is missing is not created again',
    check: async (region) => {
      await region.run(
        `printf 'name = "orders"\\ntype = "host"\\n' > /run/orders.hcl; steppe volume create /run/orders.hcl`,
      );
      const stubs = await region.read<{ ID: string; Name: string }[]>('/v1/volumes?type=host');
      const id = stubs.find(({ Name }) => Name === 'orders')?.ID;
      const { HostPath } = await region.read<{ HostPath: string }>(`/v1/volume/host/${id}`);
      await region.run(`mv ${HostPath} ${HostPath}.unmounted; echo 'id = "${id}"' >> /run/orders.hcl`);
      await region.try('machine', 'steppe volume create -detach /run/orders.hcl');
      await eventually(async () =>
        expect(await region.read(`/v1/volume/host/${id}`)).toMatchObject({ State: 'pending' }),
      );
      await region.run(`test ! -e ${HostPath}`);
    },
  },
];
