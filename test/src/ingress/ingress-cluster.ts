import { createTempDirectory, eventually, programOnPath, writeFiles } from '@steppe/testing';
import assert from 'node:assert/strict';
import { InitCluster } from '../deploy/init-cluster.js';
import { whyNoHosts } from '../docs/test-hosts.js';

export const ACME_FLAGS = '-acme-server=https://10.0.0.2:14000/dir -acme-ca=/run/shared/pebble.pem';
/** The CAs that visitors trust. */
export const ROOTS = '/run/shared/roots.pem';

export function whyNoIngress(): string | undefined {
  const missing = ['traefik', 'pebble'].find((name) => programOnPath(name) === undefined);
  return whyNoHosts() ?? (missing && `${missing} is not installed`);
}

/** It answers with its version while it is well, and redirects whatever has not come through a proxy. */
const serverText = (version: string): string => `
  let status = 200;
  let checkMs = 100;
  require('http').createServer(async (request, response) => {
    const [, path, value] = request.url.split('/');
    if (path === 'status') return response.end(String((status = Number(value))));
    if (path === 'slow') return response.end(String((checkMs = Number(value))));
    if (path === 'health' && request.headers['x-forwarded-proto'] !== 'https') return response.writeHead(301, { location: 'https://' + request.headers.host }).end();
    if (path === 'call') return fetch('http://' + value).then((reply) => reply.text()).catch((error) => String(error.cause)).then((text) => response.end(text));
    if (path === 'stream') return response.write('begin '), setTimeout(() => response.end('end'), value);
    if (path === 'error') return response.writeHead(500).end();
    if (path === 'late') return setTimeout(() => response.end('late'), value);
    const body = { port: process.env.PORT, query: new URL(request.url, 'http://host').searchParams.get('q'), visitor: request.headers['x-forwarded-for'] }[path] ?? '${version}';
    request.resume().on('end', () => setTimeout(() => response.writeHead(path === 'health' ? status : 200).end(body), path === 'health' ? checkMs : 100));
  }).listen(process.env.PORT);`;

/** A cluster with Traefik on its clients, and Pebble on the workstation. */
export class IngressCluster extends InitCluster {
  /** @param nodes - the hosts that get Traefik */
  async startPebble({ validDays = 10, nodes = 'client' } = {}): Promise<void> {
    const pebble = {
      listenAddress: '10.0.0.2:14000',
      managementListenAddress: '10.0.0.2:15000',
      httpPort: 80,
      tlsPort: 443,
      certificate: 'pebble.pem',
      privateKey: 'pebble.key',
      certificateValidityPeriod: validDays * 86_400,
    };
    await this.run(`(cd /run/shared
      test -e pebble.pem || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -addext subjectAltName=IP:10.0.0.2 -keyout pebble.key -out pebble.pem
      echo '${JSON.stringify({ pebble })}' > pebble.json
      PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 setsid ${programOnPath('pebble')} -config pebble.json > /run/pebble.log 2>&1 &)`);
    await this.run(`curl -sSf --cacert /run/shared/pebble.pem -o ${ROOTS} https://10.0.0.2:15000/roots/0`);
    await this.reader.on(
      nodes,
      `touch /usr/local/bin/traefik; mount --bind ${programOnPath('traefik')} /usr/local/bin/traefik`,
    );
  }

  run(line: string): Promise<string> {
    return this.reader.on('workstation', line);
  }

  async stopAgent(machines: string, program = 'steppe'): Promise<void> {
    await this.reader.on(machines, `AGENT=$(cat /var/lib/${program}/agent.pid); kill -INT $AGENT`);
    await eventually(() => this.reader.refused(machines, `grep -qs '^State:.[^Z]' /proc/$AGENT/status`));
  }

  /** Calls an instance from a machine of the region, because its port is private. */
  callInstance(target: string): Promise<string> {
    return this.reader.on('server-1', `env curl -sSf -m 100 http://${target}`);
  }

  /** Lets names below example.com lead to an address, for visitors and for Pebble. */
  async point(address: string, ...names: readonly string[]): Promise<void> {
    await this.run(`sed -i '1i ${address} ${names.map((name) => `${name}.example.com`).join(' ')}' /etc/hosts`);
  }

  deploy(name: string, version: string, settings: object, command = 'steppe deploy'): Promise<string> {
    const steppe = { checkPath: '/health', heartbeat: '2m', healthyDeadline: '3m', ...settings };
    const project = writeFiles(createTempDirectory(), {
      'package.json': JSON.stringify({ name, steppe }),
      'server.js': serverText(version),
    });
    return this.run(`env ${command} ${project}`);
  }

  /** Runs a job that answers with its name. */
  runTagged(namespace: string, name: string, tags: readonly string[]): Promise<string> {
    const task = {
      Name: 'server',
      Driver: 'node',
      Config: { module: 'local/server.cjs', heartbeat: '2m' },
      Templates: [{ DestPath: 'local/server.cjs', EmbeddedTmpl: serverText(name) }],
    };
    const service = {
      Name: name,
      Provider: 'nomad',
      PortLabel: 'http',
      Tags: ['traefik.enable=true', ...tags.map((tag) => `traefik.${tag}`)],
    };
    const group = {
      Name: 'web',
      Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
      Services: [service],
      Tasks: [task],
    };
    const directory = writeFiles(createTempDirectory(), {
      'job.json': JSON.stringify({ Job: { ID: name, Namespace: namespace, TaskGroups: [group] } }),
    });
    return this.steppe(`job run -detach -json ${directory}/job.json`);
  }

  /** @param target - a name below example.com, and a path @returns the body, and the status unless that is 200 */
  async visit(target: string, flags = ''): Promise<string> {
    const url = target.replace(/^[^/]+/, 'https://$&.example.com');
    return (await this.run(`env curl -sS -m 100 --cacert ${ROOTS} -w ' %{http_code}' ${flags} '${url}'`)).replace(
      / 200$/,
      '',
    );
  }

  async untilVisit(target: string, expected: string | RegExp, flags = ''): Promise<void> {
    await eventually(async () => {
      const answer = await this.visit(target, flags);
      assert.ok(
        typeof expected === 'string' ? answer.includes(expected) : expected.test(answer),
        `${target} answers ${answer}, and not ${expected}`,
      );
    });
  }

  /** The serial number and the names. */
  readCertificate(name: string, address = `${name}.example.com`): Promise<string> {
    return this.run(
      `openssl s_client -connect ${address}:443 -servername ${name}.example.com </dev/null 2>/dev/null | openssl x509 -noout -serial -ext subjectAltName`,
    );
  }

  async countOrders(): Promise<number> {
    return Number(await this.run('grep -c "Added order" /run/pebble.log'));
  }

  /** The distinct answers and errors of a target during some work. */
  during(target: string, work: () => Promise<unknown>): Promise<unknown> {
    return this.underLoad(target.replace(/^[^/]+/, 'https://$&.example.com'), async () => void (await work()), {
      ca: ROOTS,
    });
  }

  async listInstances(name: string): Promise<readonly string[]> {
    return (await this.steppe(`service info ${name}`)).match(/10\.0\.0\.\d+:\d+/g) ?? [];
  }
}
