// Fills namespaces up to their shares of the ingress. Each has only three tasks, because every service of a group is an instance.
import { DEFAULT_QUOTA } from '@steppe/ingress/internal';
import type { BuiltAgent } from '@steppe/test/kit';
import { eventually } from '@steppe/testing';

type Use = Readonly<Record<'Routes' | 'Bytes' | 'Domains', number>>;
interface Share {
  readonly Namespace: string;
  readonly Use: Use;
  readonly Limit: Use;
  readonly LeftOut: readonly object[];
}

const APPS = 2;
/** Each has a router with a domain, and a middleware. */
const SERVICES = Math.floor((DEFAULT_QUOTA.routes - APPS) / 3);
const DOMAINS_OF_APP = Math.floor((DEFAULT_QUOTA.domains - SERVICES) / APPS);
/** What a service takes without its headers, and what both apps take for each domain. */
const SERVICE_BYTES = 420;
const DOMAIN_BYTES = 36;
const HEADER_BYTES = 200;
const HEADERS = Math.floor(
  ((1_024 * DEFAULT_QUOTA.tagsKib - DOMAIN_BYTES * DEFAULT_QUOTA.domains) / SERVICES - SERVICE_BYTES) / HEADER_BYTES,
);

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));

function jobOf(Namespace: string, ID: string, services: readonly (readonly [string, readonly string[]])[], Meta = {}) {
  const group = {
    Name: 'web',
    EphemeralDisk: { SizeMB: 101 },
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: services.map(([Name, tags]) => ({
      Name,
      Provider: 'nomad',
      PortLabel: 'http',
      Tags: ['traefik.enable=true', ...tags],
    })),
    Tasks: [
      {
        Name: 'app',
        Driver: 'raw_exec',
        Config: { command: 'sleep', args: ['1h'] },
        Resources: { CPU: 1, MemoryMB: 10 },
      },
    ],
  };
  return { ID, Namespace, Meta, TaskGroups: [group] };
}

function jobsOf(namespace: string): readonly object[] {
  const rule = (router: string): string =>
    `traefik.http.routers.${router}.rule=Host(\`${router.replace('steppe_', '')}.${namespace}.example.test\`)`;
  const header = (name: string, at: number): string =>
    `traefik.http.middlewares.${name}.headers.customrequestheaders.X-${at}=`.padEnd(HEADER_BYTES - 3, 'x');
  const services = times(SERVICES, (at) => `s${at}`).map((name): [string, readonly string[]] => [
    name,
    [rule(name), `traefik.http.routers.${name}.middlewares=${name}`, ...times(HEADERS, (at) => header(name, at))],
  ]);
  const apps = times(APPS, (at) => `app${at}`).map((name) =>
    jobOf(namespace, name, [[name, times(DOMAINS_OF_APP, (at) => rule(`steppe_${name}-${at}`))]], {
      steppe_deploy: 'true',
    }),
  );
  return [...apps, jobOf(namespace, 'services', services)];
}

/** @returns what one of them uses, as a sentence */
export async function addFullNamespaces(server: BuiltAgent, count: number): Promise<string> {
  const names = times(count, (at) => `team${at}`);
  for (const Name of names) {
    await server.json('/v1/namespace', { method: 'PUT', body: { Name } });
    const { code, text } = await server.command('ingress enable', `-namespace=${Name}`, '-detach');
    if (code !== 0) throw new Error(text);
    for (const Job of jobsOf(Name)) await server.json('/v1/jobs', { method: 'PUT', body: { Job } });
  }
  await eventually(async () => {
    const routes = await server.json('/v1/steppe/ingress/routes?namespace=*');
    const { Services } = routes as { readonly Services: readonly object[] };
    if (Services.length < count * SERVICES) throw new Error(`only ${Services.length} services are routed`);
  });
  const status = await server.json(`/v1/steppe/ingress?namespace=${names[0]}`);
  const [share] = (status as { readonly Shares: readonly Share[] }).Shares;
  if (share === undefined || share.LeftOut.length > 0) throw new Error('a namespace exceeds its share');
  const { Use, Limit } = share;
  return `Each full namespace has ${Use.Routes} of ${Limit.Routes} routes, ${Use.Domains} of ${Limit.Domains} domains, and ${Math.round(Use.Bytes / 1_024)} of ${Limit.Bytes / 1_024} KiB of tags, in ${APPS} apps and ${SERVICES} services. Their domains have no certificates.`;
}
