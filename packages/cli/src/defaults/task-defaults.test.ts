import { expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { concernsJob, describeFailingJobs, TASK_DEFAULTS } from './task-defaults.js';

const download = (GetterSource: string, GetterOptions = {}) => ({ Artifacts: [{ GetterSource, GetterOptions }] });

test.each<[string, object, string?]>([
  ['node', { Config: { module: 'a' } }, 'allowed_isolation'],
  ['node', { Config: { isolation: 'thread' } }, 'allowed_isolation'],
  ['node', { Config: { isolation: 'sandbox' } }],
  ['docker', { Config: { image: 'redis', network_mode: 'host', pids_limit: 4096 } }],
  ['docker', { Config: { network_mode: 'container:vpn' } }, 'docker.config.allow_foreign_namespaces'],
  ['docker', { Config: { pid_mode: 'container:db-${NOMAD_ALLOC_ID}' } }],
  ['podman', { Config: { security_opt: ['seccomp=unconfined'] } }, 'podman.config.allow_unconfined'],
  ['podman', { Config: { security_opt: ['no-new-privileges'] } }],
  ['docker', { Config: { pids_limit: 4097 } }, 'pids_limit'],
  ['docker', { Config: { load: 'image.tar' } }, 'shared_images'],
  ['podman', { Config: { image: 'localhost/built' } }, 'shared_images'],
  ['exec', { Config: { args: ['${DATABASE_URL}'] } }, 'env.allowlist'],
  ['raw_exec', { Config: { args: ['-c', 'connect $DATABASE_URL'] } }, 'env.allowlist'],
  ['raw_exec', { Config: { args: ['-c', 'OWN=$RANDOM; echo ${OWN} $1 $NOMAD_DC'] } }],
  ['raw_exec', { Config: { args: ['-c', 'set -e\nA=1\n\tB=2\necho $A $B'] } }],
  [
    'raw_exec',
    {
      Config: { args: ['local/run.sh'] },
      Templates: [{ DestPath: 'local/run.sh', EmbeddedTmpl: 'connect $API_BASE' }],
    },
    'env.allowlist',
  ],
  ['raw_exec', { Config: { args: ['serve'] }, Templates: [{ DestPath: 'local/prices.txt', EmbeddedTmpl: '10 $US' }] }],
  ['docker', { Config: { args: ['-c', 'connect $PGDATA'] } }],
  ['exec', { Config: { args: ['${HOME}', '${A}', '${NOMAD_DC}'] }, Env: { A: '' } }],
  ['exec', download('git::git@example.com:shop.git'), 'credential_hosts'],
  ['exec', download('s3::https://s3.example.com/bucket/a'), 'credential_hosts'],
  ['exec', download('git@example.com:shop.git', { sshkey: 'own' })],
  ['exec', download('https://example.com/a')],
  ['exec', { Secrets: [{ Name: 'a', Provider: 'pass', Env: { STORE: 'b' } }] }, 'secret_programs'],
])('a task of %s with %j needs %s', (Driver, fields, ...settings) => {
  const job = JOB_WIRE.decode({ ID: 'a', TaskGroups: [{ Tasks: [{ Driver, ...fields }] }] }, 'Job');
  expect(TASK_DEFAULTS.filter((each) => concernsJob(each, job)).map((each) => each.setting)).toEqual(
    settings.map((setting) => expect.stringContaining(setting ?? '')),
  );
});

test('the variables that tasks would lose are named, but stay out of the suggested line', () => {
  const jobOf = (ID: string, args: string[]) =>
    JOB_WIRE.decode(
      { ID, Namespace: 'team', TaskGroups: [{ Tasks: [{ Driver: 'raw_exec', Config: { args } }] }] },
      'Job',
    );
  const jobs = [jobOf('a', ['${DB_HOST}']), jobOf('b', ['-c', 'echo $API_BASE $HOME']), jobOf('c', [])];
  expect(TASK_DEFAULTS.flatMap((each) => describeFailingJobs(each, jobs) ?? [])).toEqual([
    expect.stringMatching(
      /^Tasks of team\/a, team\/b can fail at their next start\. They read API_BASE, DB_HOST\. .*CERTS,NAME" \} \}$/,
    ),
  ]);
});
