// Faults that need a person. They strike together, and each must be told once, and once more when it is repaired.
import { eventually } from '@steppe/testing';
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { IngressCluster } from '../../ingress/ingress-cluster.js';
import type { Lookout } from './lookout.js';
import { DOMAIN, submitHugeJobs } from './rival-acts.js';
import { taggedJob, type Team } from './team.js';

interface Scene {
  readonly cluster: IngressCluster;
  readonly team: Team;
  readonly rival: Team;
}

interface Fault {
  /** Matches the line that names its finding. */
  readonly finding: RegExp;
  readonly strike: (scene: Scene) => Promise<unknown>;
  /** A fault without a repair is over by itself, and its end is not told. */
  readonly repair?: (scene: Scene) => Promise<unknown>;
}

/** Tasks print it, and get it as an argument and in a URL. */
const CANARY = randomUUID();
const FILLER = '/var/lib/filler';
/** The path that a visitor keeps requesting from the app. */
const VISITED = '/run/shared/visited';
const HUGE_JOBS = 70;
/** Twice what is promised, because the machine may be busy. */
const TOLD_MS = 240_000;

const shell = (script: string): object => ({ Config: { command: '/bin/sh', args: ['-c', script] } });
const service = (id: string, task: object): object => ({
  ...taggedJob({ id, tags: [], task }),
  Constraints: [STAYING],
});
const STAYING = { LTarget: '${node.unique.name}', Operand: '=', RTarget: 'client-1' };
const cron = (script: string): object => ({
  ID: 'nightly',
  Type: 'batch',
  Periodic: { Spec: '@yearly' },
  Constraints: [STAYING],
  TaskGroups: [
    {
      Name: 'run',
      RestartPolicy: { Attempts: 0, Mode: 'fail' },
      ReschedulePolicy: { Attempts: 0, Unlimited: false },
      Tasks: [{ Name: 'task', Driver: 'exec', ...shell(script) }],
    },
  ],
});

async function launch(team: Team, script: string): Promise<void> {
  assert.ok(await team.submit(cron(script)));
  assert.equal((await team.request('PUT', 'job/nightly/periodic/force')).status, 200);
}

const addCertificate = (cluster: IngressCluster, days: number): Promise<string> =>
  cluster.run(`(cd "$(mktemp -d)"; touch index
    printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\nnew_certs_dir=.\\nrand_serial=yes\\ndefault_md=sha256\\npolicy=any\\ncopy_extensions=copy\\n[any]\\ncommonName=supplied\\n' > conf
    openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=own -addext subjectAltName=DNS:${DOMAIN} -keyout own.key -out request
    openssl ca -batch -notext -config conf -selfsign -keyfile own.key -in request -out own.pem -startdate $(date -ud '-60 days' +%y%m%d%H%M%SZ) -days ${days}
    steppe ingress certificate add own.key own.pem)`);

const FAULTS: readonly Fault[] = [
  {
    finding: /job crashing in shop$/,
    strike: ({ team }) => team.submit(service('crashing', shell(`echo ${CANARY}; sleep 5; exit 1`))),
    repair: ({ team }) => team.submit(service('crashing', {})),
  },
  {
    finding: /job stumbling in shop$/,
    strike: ({ team }) =>
      team.submit({
        ...service('stumbling', {
          ...shell('test -e /local/once && exec sleep 86400; touch /local/once; exit 1'),
          RestartPolicy: { Delay: 1e9 },
        }),
      }),
  },
  {
    finding: /jobs\.requests: app shop in shop$/,
    strike: ({ cluster }) => cluster.run(`echo error > ${VISITED}`),
    repair: ({ cluster }) => cluster.run(`echo > ${VISITED}`),
  },
  {
    finding: /job fetching in shop$/,
    strike: ({ team }) =>
      team.submit(service('fetching', { Artifacts: [{ GetterSource: `http://10.0.0.2:1/${CANARY}` }] })),
    repair: ({ team }) => team.request('DELETE', 'job/fetching'),
  },
  {
    finding: /job nightly in shop$/,
    strike: ({ team }) => launch(team, `echo ${CANARY} >&2; exit 1`),
    repair: ({ team }) => launch(team, 'true'),
  },
  {
    finding: /nodes\.\w+: node client-2 /,
    strike: ({ cluster }) => cluster.reader.on('client-2', 'ip link set eth0 down'),
    repair: ({ cluster }) => cluster.reader.on('client-2', 'ip link set eth0 up; ip route add default dev eth0'),
  },
  {
    finding: /agents\.disk: node client-1 /,
    strike: ({ cluster }) =>
      cluster.reader.on(
        'client-1',
        `mkdir ${FILLER}; seq -f ${FILLER}/%g 50000 | xargs touch
        mount -o remount,nr_inodes=$(($(df --output=iused /var/lib | tail -1) * 108 / 100)) /var/lib`,
      ),
    repair: ({ cluster }) => cluster.reader.on('client-1', `rm -r ${FILLER}`),
  },
  {
    finding: new RegExp(`jobs\\.domains: domain ${DOMAIN}$`),
    strike: ({ cluster }) => addCertificate(cluster, 2),
    repair: ({ cluster }) => addCertificate(cluster, 90),
  },
];

/** @returns how long it took until all were told, and all their ends @throws if one is not told, or twice */
export async function sufferFaults(scene: Scene, lookout: Lookout): Promise<string> {
  const linesOf = ({ finding }: Fault, kind: RegExp): readonly string[] =>
    lookout.lines.filter((line) => kind.test(line) && finding.test(line));
  /** Resolves to the longest time in seconds from a step until it was told. */
  const measure = async (step: 'strike' | 'repair', kind: RegExp): Promise<number> => {
    const untold = new Map<Fault, number>();
    for (const fault of FAULTS) {
      await fault[step]?.(scene);
      if (fault[step] !== undefined) untold.set(fault, performance.now());
    }
    let longestMs = 0;
    await eventually(TOLD_MS, () => {
      for (const [fault, begunMs] of untold) {
        longestMs = Math.max(longestMs, performance.now() - begunMs);
        if (linesOf(fault, kind).length > 0) untold.delete(fault);
      }
      assert.ok(
        untold.size === 0,
        `${Array.from(untold.keys(), ({ finding }) => finding).join()} is not in:\n${lookout.text}`,
      );
    });
    return Math.round(longestMs / 1_000);
  };
  assert.equal(await submitHugeJobs(scene.rival, 'huge', HUGE_JOBS), HUGE_JOBS);
  const visit = `curl -sk -m 5 -o /dev/null https://${DOMAIN}/$(cat ${VISITED})`;
  await scene.cluster.run(`echo > ${VISITED}; (setsid sh -c 'while sleep 0.2; do ${visit}; done' > /dev/null 2>&1 &)`);
  const times = [await measure('strike', /^\[(warning|critical)\]/), await measure('repair', /^\[ended\]/)];
  assert.equal(await lookout.countRestarts(), 0, 'the watcher has restarted');
  for (const fault of FAULTS)
    for (const kind of [/^\[warning\]/, /^\[critical\]/, /^\[ended\]/])
      assert.ok(linesOf(fault, kind).length <= 1, `${fault.finding} is repeated in:\n${lookout.text}`);
  assert.ok(!lookout.text.includes(CANARY), `a secret is in:\n${lookout.text}`);
  return `told after at most ${times[0]} s, and their ends after ${times[1]} s`;
}
