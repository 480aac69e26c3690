// Turns the commands of the reference into calls.
import type { Driver } from './driver.js';
import type { ReferenceCommand } from './reference.js';
import type { Samples } from './wide-region.js';

export const JOB_FILE = `variable "n" { default = "0" }
job "idle" {
  group "main" {
    count = 0
    network {
      port "http" {}
    }
    service {
      provider = "nomad"
      port     = "http"
    }
    task "main" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      env { ROUND = var.n }
      template {
        data        = "{{ env \\"NOMAD_PORT_http\\" }}"
        destination = "local/port"
      }
    }
  }
}
`;

/** The files that the commands name. */
export const FILES: Readonly<Record<string, string>> = {
  'idle.nomad.hcl': JOB_FILE,
  'policy.hcl': 'namespace "default" { policy = "read" }\n',
  'pool.hcl': 'node_pool "other-1" {}\n',
  'agent.hcl': 'data_dir = "/var/lib/agent"\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\n',
  'shop/package.json': '{ "name": "shop", "scripts": { "start": "node index.js" } }',
  'shop/index.js': `console.log('started'); require('http').createServer((_, reply) => reply.end()).listen(process.env.PORT);`,
};

/** A command whose name ends in one of these only reads, so it is run with the samples as its arguments. */
const READS =
  /(^| )(list|list-peers|info|agent-info|inspect|status|self|checks|allocs|deployments|history|scaling-events|get|get-config|health|read|jobs|nodes|members|metrics|suspicions|version|releases|schema|doctor|generate)$/;

const placeholders = (ids: Samples): Readonly<Record<string, string>> => ({
  job: 'wide',
  'allocation id or prefix': ids.alloc.slice(0, 8),
  'node id or prefix': ids.node.slice(0, 8),
  'evaluation id or prefix': ids.evaluation.slice(0, 8),
  'scaling policy id or prefix': ids.scaling.slice(0, 8),
  'accessor id': ids.accessor,
  'role id or name': ids.role,
  'policy name': 'other-0',
  namespace: 'other-0',
  'node pool': 'default',
  'service name': 'web',
  'variable path': 'app/0',
  'certificate file': 'nomad-agent-ca.pem',
});

/** The arguments of each use, for commands that write or have several. `ALLOC`, `FAR` and `NODE` stand for IDs, and `N` for a number. */
const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  'acl policy apply': ['other-1 policy.hcl'],
  'acl role create': ['-name=command-N -policy=other-0'],
  'acl token create': ['-policy=other-0'],
  'alloc exec': ['-i=false -t=false ALLOC /bin/true'],
  'alloc fs': [
    'ALLOC main/local/file',
    'FAR main/local/file',
    'ALLOC main/local/many',
    '-tail -n 100 ALLOC main/local/file',
  ],
  'alloc logs': ['ALLOC', 'FAR', '-tail ALLOC', '-tail -n 10000 ALLOC'],
  'alloc signal': ['-s SIGCONT ALLOC'],
  'alloc status': ['ALLOC', '-json'],
  'app env list': ['-name=shop'],
  'app logs': ['-name=shop'],
  'app releases': ['-name=shop'],
  'app status': ['-name=shop'],
  'config validate': ['agent.hcl'],
  'deployment status': ['DEPLOYMENT'],
  fmt: ['-write=false idle.nomad.hcl'],
  'job eval': ['-detach web'],
  'job logs': ['-stdout web', '-stdout -tail web'],
  'job plan': ['-var=n=N idle.nomad.hcl'],
  'job run': ['-detach -var=n=N idle.nomad.hcl'],
  'job status': ['', 'web', 'wide'],
  'job validate': ['idle.nomad.hcl'],
  'namespace apply': ['-description=N other-1'],
  'node eligibility': ['-enable NODE'],
  'node meta apply': ['n=N'],
  'node pool apply': ['pool.hcl'],
  'node status': ['', 'NODE'],
  'operator api': ['/v1/allocations'],
  'operator snapshot save': ['N.snap'],
  status: ['', 'web'],
  'system reconcile summaries': [''],
  'var put': ['-force app/1 n=N'],
};

/** Nomad's nearest commands, for the commands that only Steppe has. Their times are added up. */
const STAND_INS: Readonly<Record<string, readonly string[]>> = {
  'app env list -name=shop': ['var get app/0'],
  'app list': ['job status'],
  'app logs -name=shop': ['alloc logs -tail ALLOC'],
  'app releases -name=shop': ['job history web'],
  'app status -name=shop': ['job status web'],
  doctor: ['server members', 'node status', 'job status'],
  'job logs -stdout web': ['alloc logs ALLOC', 'alloc logs FAR'],
  'job logs -stdout -tail web': ['alloc logs -tail ALLOC'],
};

/** @returns no driver for a command whose arguments the benchmark does not know */
export function commandDrivers({ name, required }: ReferenceCommand, ids: Samples): readonly Driver[] {
  const values = required.map((placeholder) => placeholders(ids)[placeholder]);
  const isRead = READS.test(name) && !values.includes(undefined);
  const wordsOf = (line: string, n: number): readonly string[] => {
    const marks = { ALLOC: ids.alloc, FAR: ids.farAlloc, NODE: ids.node, DEPLOYMENT: ids.deployment, N: `${n}` };
    return line.replaceAll(/\b(ALLOC|FAR|NODE|DEPLOYMENT|N)\b/g, (mark: string) => marks[mark as 'N']).split(' ');
  };
  return (ARGUMENTS[name] ?? (isRead ? [values.join(' ')] : [])).map((rest) => {
    const line = `${name} ${rest}`.trim();
    const standIns = STAND_INS[line];
    return {
      name: `\`${name in ARGUMENTS ? line : name}\``,
      standIn: standIns?.join(' + '),
      async run(region, n) {
        let total = { status: 200, text: '', ms: 0 };
        for (const each of (region.product === 'Nomad' && standIns) || [line]) {
          const outcome = await region.run(wordsOf(each, n));
          if (total.status === 200) total = { ...outcome, ms: total.ms + outcome.ms };
        }
        return total;
      },
    };
  });
}
