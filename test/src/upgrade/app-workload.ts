// What a region stores from 0.4.0 on: an app with all of its parts, the ingress, and a table that an extension shares with Steppe.
import { writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { crashMail, killStuckServer, loadMishaps } from './mishap-workload.js';
import { isSince } from './releases.js';
import { NO_CONSUL, type SecureRegion } from './secure-region.js';
import { populateTeam, purgeUnnoticed, shareIngress } from './team-workload.js';

export const APP_NETWORK = 5;
/** The state names the path of each volume, so it cannot move. The recorder and each system test have a `/run` of their own. */
export const VOLUMES = '/run/steppe-stored-volumes';

/** The contents of two uploads, each of which has the key of a row of the extension. */
export const COLLIDING = ['["before the note"]', '["after the note"]'] as const;

export const digestOf = (text: string): string => `sha256:${createHash('sha256').update(text).digest('hex')}`;

const EXTENSION = `import { json } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { defineTable, provide } from '@steppe/extension';
import { StateStore, StateTable } from '@steppe/state/di';
import { ContainerModule } from 'inversify';

const NOTES = defineTable({ name: 'uploads', key: ({ about }) => 'default/' + about });

export default () => new ContainerModule(({ bind }) => {
  bind(StateTable).toConstantValue(NOTES);
  provide(bind(HttpRouteContribution), { state: StateStore }, ({ state }) => ({
    routes: [
      { path: '/v1/acme/notes', methods: ['GET'], acl: undefined,
        handle: () => json(state.snapshot().rows(NOTES).map(({ about }) => about)) },
      { path: '/v1/acme/note/:about', methods: ['PUT'], acl: undefined,
        handle: async ({ path }) => json((await state.transact((tx) => tx.put(NOTES, { about: path.about }))).index) },
    ],
  }));
});
`;

const SERVER_SETTINGS = `${NO_CONSUL}
server { heartbeat_grace = "1h" }
extension "notes" { module = "./notes.mjs" }
`;

const WORKER_SETTINGS = `${NO_CONSUL}
client {
  network_interface = "lo"
  cpu_total_compute = 4000
  host_volumes_dir = "${VOLUMES}"
  options { "alloc_dir.mounts" = "false" "driver.allowlist" = "exec,node" "fingerprint.denylist" = "consul" }
}
`;

const PROJECT = {
  'package.json': JSON.stringify({
    name: 'shop',
    steppe: {
      domain: 'shop.example.com',
      release: 'echo migrated >> data/journal',
      processes: { mail: 'node mail.js' },
      cron: { report: { at: '0 3 1 7 *', run: 'echo reported $WORD >> data/journal' } },
      volumes: { data: 'data' },
    },
  }),
  'server.js': `const journal = () => require('node:fs').readFileSync('data/journal');
require('node:http').createServer((_, reply) => reply.end(process.env.WORD + '\\n' + journal())).listen(process.env.PORT);`,
  'mail.js': 'setInterval(() => {}, 60_000);',
};

/** Sets up both machines, stores all of this, and stops the agents. */
export async function populateApp(region: SecureRegion): Promise<void> {
  const isOf050 = isSince(region.release, '9ace4ac8');
  const isOf070 = isSince(region.release, 'cd07a2eb');
  await region.prepareServer();
  writeFiles(region.path('server'), { 'notes.mjs': EXTENSION });
  appendFileSync(region.path('server/server.hcl'), SERVER_SETTINGS);
  if (isOf070) loadMishaps(region);
  await region.init();
  const joinToken = await region.createJoinToken();
  await region.join('worker', joinToken, '-no-start');
  appendFileSync(region.path('worker/worker.hcl'), WORKER_SETTINGS);
  await region.join('worker', joinToken);
  await deployShop(region);
  if (isOf070) await crashMail(region);
  // Once there is an ingress, the servers refuse a second app with the same domain.
  if (isOf050) await populateTeam(region);
  await storeIngress(region);
  await shareTable(region);
  if (isOf050) {
    await shareIngress(region);
    await purgeUnnoticed(region);
    writeFiles(region.directory, { 'shop.json': JSON.stringify(await region.request('/v1/steppe/app/shop')) });
  }
  await region.run('server', ['operator', 'snapshot', 'save', region.path('state.snap')]);
  if (isOf070) await killStuckServer(region);
  await region.stop();
  execFileSync('mv', [VOLUMES, region.path('volumes')]);
}

/** Leaves two stable versions, which differ in a value. */
async function deployShop(region: SecureRegion): Promise<void> {
  writeFiles(region.path('shop'), PROJECT);
  writeFiles(region.directory, { 'shop.env': 'WORD=first\n' });
  await region.run('server', ['deploy', `-env-file=${region.path('shop.env')}`, region.path('shop')]);
  await region.run('server', ['app', 'env', 'set', '-name=shop', 'WORD=second']);
  await region.run('server', ['app', 'run', '-name=shop', '-memory=200', '--', 'true']);
}

/** A disabled ingress keeps its settings and its volume, and needs no Traefik. */
async function storeIngress(region: SecureRegion): Promise<void> {
  await region.run('server', ['ingress', 'enable', '-detach', '-program=/bin/true', '-email=ops@example.com']);
  await region.run('server', ['ingress', 'disable', '-detach']);
}

/** The later of two rows with one key goes into an overflow table, so each owner gets one. */
async function shareTable({ api }: SecureRegion): Promise<void> {
  const upload = (text: string): Promise<unknown> =>
    api.put(`/v1/upload/${digestOf(text)}?size=${text.length}`, JSON.parse(text) as object);
  await upload(COLLIDING[0]);
  for (const text of COLLIDING) await api.put(`/v1/acme/note/${digestOf(text)}`);
  await upload(COLLIDING[1]);
}
