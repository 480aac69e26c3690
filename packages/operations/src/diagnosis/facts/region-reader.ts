import {
  UnexpectedResponse,
  type AgentMember,
  type ApiClient,
  type CSIPlugin,
  type CSIVolumeListStub,
  type FailingApp,
  type JobListStub,
  type NodeListStub,
  type OperatorHealthReply,
  type Page,
  type RaftServer,
  type RequestOptions,
} from '@steppe/api';
import { reportIn, unlessMissing } from '@steppe/api/internal';
import {
  BRIEF_RECORDS,
  collectDomainFacts,
  hasFaultyHelper,
  listFailingApps,
  type DomainFacts,
} from '@steppe/apps/internal';
import { APP_META, hasAppMark, isAppService, marksOf, namesBuildRules } from '@steppe/domain/apps/internal';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { mapLimit, offsetOfReply, type ClockOffset } from '@steppe/runtime/internal';
import { isObject } from '@steppe/values/internal';
import { json } from 'node:stream/consumers';
import * as v from 'valibot';
import { RECORDS_QUERY, recordsIn, type BackupRecords } from '../../backups/backup-records.js';
import {
  readDiagnostics,
  readIsolation,
  readSettings,
  type AgentFacts,
  type AgentTarget,
  type NodeAttributes,
} from './agent-facts.js';
import type { Deadline } from './deadline.js';
import type { Fact, Missing } from './fact.js';
import { HEALTH_ROWS, type HealthRow } from './job-health-rows.js';
import { NamespaceShares } from './namespace-shares.js';
import { readTaskPorts, type TaskPort } from './task-ports.js';

export interface LeaderAnswer {
  /** The address is empty if the server that answered knows no leader. */
  readonly address: string;
  /** The clock of the agent at the address against this machine's, to within a second. */
  readonly clock: ClockOffset | undefined;
}

export interface AppFacts {
  readonly namespace: string;
  readonly id: string;
  /** Whether its user keeps a job file from `steppe deploy -output`. */
  readonly hasJobFile: boolean;
  readonly hasFaultyHelper: Fact<boolean>;
}

export const NOT_SUPPORTED = 'the agent, or one on the way to it, does not report this: upgrade it';
export const NO_TOKEN = 'ACLs are enabled and there is no token: set NOMAD_TOKEN, or pass -token';
const APP_CONCURRENCY = 8;
/** The header `Date` has whole seconds, so the middle of its second is off by this much at most. */
const HALF_SECOND_MS = 500;
/** A page is in memory as a whole, so those of lists whose items can have tens of kilobytes are smaller. */
export const PAGE_SIZES = { small: 500, large: 200 } as const;
const TROUBLED = 'failing,degraded,blocked,deploying';
/** Of the children of periodic and parameterized jobs, which can be many, only the failed ones matter. */
const WITHOUT_GOOD_RUNS = 'ParentID == "" or Status == "failing"';
const MARKED_JOBS = { meta: true, brief: true, meta_keys: `${APP_META.owner},${APP_META.rules}`, namespace: '*' };
const PLUGIN_CONCURRENCY = 4;
/** No region has this namespace, so only a rule for all namespaces gives access to it. */
const ANY_NAMESPACE = 'steppe-doctor-any-namespace';

type FetchPage<T> = (
  page: { readonly stale: boolean; readonly per_page: number; readonly next_token: string | undefined },
  options: RequestOptions,
) => Promise<Page<readonly T[] | null>>;

const LEADER = v.string('the response is not an address');

/** Reads from a region. All reads but autopilot's are stale, so that they need no leader. */
export class RegionReader {
  /** The namespaces that have more jobs, apps or volumes than were read. */
  readonly oversized: Set<string> = new Set();
  protected readonly client: ApiClient;
  protected readonly deadline: Deadline;
  #tokenProblem: Promise<string | undefined> | undefined;

  constructor(client: ApiClient, deadline: Deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  leader(): Promise<Fact<LeaderAnswer>> {
    return this.deadline.attempt(async (options) => {
      const sentMs = Date.now();
      const { header, body } = await this.client.download('/v1/status/leader', { stale: true }, options);
      const date = offsetOfReply(Date.parse(header('date') ?? '') + HALF_SECOND_MS, sentMs, Date.now());
      const address = decodeValue(LEADER, await json(body));
      return { address, clock: date && { ...date, errorMs: date.errorMs + HALF_SECOND_MS } };
    });
  }

  /** Lists the servers that have not left. An empty `region` means the region of the server that answers. */
  servers(region: string): Promise<Fact<readonly AgentMember[]>> {
    return this.read('node:read', async (options) => {
      const { Members, ServerRegion } = await this.client.get('/v1/agent/members', { stale: true }, options);
      return Members.filter(({ Tags, Status }) => Tags?.['region'] === (region || ServerRegion) && Status !== 'left');
    });
  }

  /** Reads the Raft configuration, which is the only list of voters that needs no leader. */
  peers(): Promise<Fact<readonly RaftServer[]>> {
    return this.read('the type management', async (options) => {
      const { Servers } = await this.client.get('/v1/operator/raft/configuration', { stale: true }, options);
      return Servers ?? [];
    });
  }

  autopilot(): Promise<Fact<OperatorHealthReply>> {
    return this.read('operator:read', async (options) => {
      const report = await this.client.get('/v1/operator/autopilot/health', {}, options).catch(reportIn);
      if (isAutopilotReport(report)) return report;
      throw new Error('the response is not a health report');
    });
  }

  async nodes(): Promise<Fact<readonly NodeListStub[]>> {
    const nodes: NodeListStub[] = [];
    const failure = await this.#fetchPages('node:read', PAGE_SIZES.small, async (query, options) => {
      const { value, nextToken } = await this.client.page('/v1/nodes', { ...query, resources: true }, options);
      nodes.push(...value);
      return nextToken;
    });
    return failure ?? { value: nodes };
  }

  /** Reads the health of the jobs that should run, and of the failed runs of other jobs. */
  async jobHealth(): Promise<Fact<readonly HealthRow[]>> {
    const all = await this.#listHealth(`${TROUBLED},healthy`);
    if ('missing' in all || this.oversized.size === 0) return all;
    // The healthy jobs of a namespace must not crowd out its others.
    const troubled = await this.#listHealth(TROUBLED);
    if ('missing' in troubled) return troubled;
    return { value: [...troubled.value, ...all.value.filter(({ Status }) => Status === 'healthy')] };
  }

  failingApps(ingress: DomainFacts): Promise<Fact<readonly FailingApp[]>> {
    return this.read('read-job', (options) => listFailingApps(this.client, ingress, { ...options, namespace: '*' }));
  }

  domains(): Promise<DomainFacts | undefined> {
    return collectDomainFacts(this.client, this.deadline);
  }

  /** Reads the apps that are not stopped. */
  async apps(): Promise<Fact<readonly AppFacts[]>> {
    const jobs = await this.listShares<JobListStub>('list-jobs', PAGE_SIZES.small, (page, options) =>
      this.client.page('/v1/jobs', { ...page, ...MARKED_JOBS, filter: 'ParentID == ""' }, options),
    );
    if ('missing' in jobs) return jobs;
    // A job that was copied from an app has its helper too, whatever its type or ID.
    const apps = jobs.value.filter((job) => !job.Stop && (hasAppMark(marksOf(job)) || namesBuildRules(marksOf(job))));
    const value = await mapLimit(apps, APP_CONCURRENCY, async (app): Promise<AppFacts> => {
      const key = { namespace: app.Namespace, id: app.ID };
      const isFaulty = await this.read('read-job', async (options) => {
        // Only servers of Steppe 0.6.0 do not tell.
        if (app.HasFaultyHelper !== undefined) return app.HasFaultyHelper;
        const job = await unlessMissing(this.client.get('/v1/job/{id}', { ...key, stale: true }, options));
        return job !== undefined && hasFaultyHelper(job);
      });
      return { ...key, hasJobFile: !isAppService(marksOf(app)), hasFaultyHelper: isFaulty };
    });
    return { value };
  }

  async backups(): Promise<Fact<BackupRecords>> {
    const jobs = await this.listShares<JobListStub>('list-jobs', PAGE_SIZES.large, (page, options) =>
      this.client.page('/v1/jobs', { ...page, ...RECORDS_QUERY, ...BRIEF_RECORDS }, options),
    );
    return 'missing' in jobs ? jobs : { value: recordsIn(jobs.value) };
  }

  /** The fact is missing if the token may not see all namespaces, which a list of them would silently omit. */
  async probeAllJobs(): Promise<Fact<unknown>> {
    return this.read('list-jobs and read-job in namespace "*"', (options) =>
      this.client
        .download('/v1/jobs/health', { namespace: ANY_NAMESPACE, stale: true }, options)
        .then(({ body }) => json(body)),
    );
  }

  degradedCsiPlugins(): Promise<Fact<readonly CSIPlugin[]>> {
    return this.read('plugin:read', async (options) => {
      const degraded = (await this.client.get('/v1/plugins', { type: 'csi', stale: true }, options)).filter(
        (each) => each.NodesHealthy < each.NodesExpected || each.ControllersHealthy < each.ControllersExpected,
      );
      const plugins = await mapLimit(degraded, PLUGIN_CONCURRENCY, ({ ID: id }) =>
        this.client.get('/v1/plugin/csi/{id}', { id, stale: true }, options).catch((error: unknown) => {
          // Its last instance has stopped since it was listed.
          if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
          throw error;
        }),
      );
      return plugins.filter((plugin) => plugin !== undefined);
    });
  }

  csiVolumes(): Promise<Fact<readonly CSIVolumeListStub[]>> {
    return this.listShares('list-jobs', PAGE_SIZES.large, (page, options) =>
      this.client.page('/v1/volumes?type=csi', { ...page, namespace: '*' }, options),
    );
  }

  async agent(target: AgentTarget): Promise<Omit<AgentFacts, 'subject'>> {
    const settings = await this.read('agent:read', (options) => readSettings(this.client, target, options));
    if ('missing' in settings) return { settings, diagnostics: settings };
    const { nodeId, publicAddresses } = settings.value;
    // The diagnostics are read on the open connection, because a TLS handshake would make the clock's offset less
    // precise.
    return {
      settings,
      diagnostics: await this.read('agent:read', (options) => readDiagnostics(this.client, target, options)),
      ...(nodeId !== '' && {
        attributes: await this.#attributes(nodeId),
        isolation: await this.read('agent:read', (options) => readIsolation(this.client, target, options)),
        ...(publicAddresses.length > 0 && {
          taskPorts: await this.taskPorts(nodeId),
        }),
      }),
    };
  }

  protected taskPorts(nodeId: string): Promise<Fact<readonly TaskPort[]>> {
    return this.read('node:read', (options) => readTaskPorts(this.client, nodeId, options));
  }

  #listHealth(status: string): Promise<Fact<readonly HealthRow[]>> {
    return this.listShares('list-jobs and read-job', PAGE_SIZES.small, async (page, options) => {
      const query = { ...page, namespace: '*', status, filter: WITHOUT_GOOD_RUNS };
      const { header, body } = await this.client.download('/v1/jobs/health', query, options);
      return { value: decodeValue(HEALTH_ROWS, await json(body)), nextToken: header('x-nomad-nexttoken') ?? '' };
    });
  }

  #attributes(id: string): Promise<Fact<NodeAttributes>> {
    return this.read('node:read', async (options) => {
      const { Attributes } = await this.client.get('/v1/node/{id}', { id, stale: true }, options);
      return Attributes ?? {};
    });
  }

  /** Reads a list of all namespaces. Neither its size nor its time grows once a namespace has used up its share. */
  protected async listShares<T extends { readonly Namespace: string }>(
    permission: string,
    pageSize: number,
    fetchPage: FetchPage<T>,
  ): Promise<Fact<readonly T[]>> {
    const shares = new NamespaceShares<T>();
    const failure = await this.#fetchPages(permission, pageSize, async (query, options) => {
      const { value, nextToken } = await fetchPage(query, options);
      return shares.add(value ?? [], nextToken ?? '');
    });
    for (const namespace of shares.exceeded) this.oversized.add(namespace);
    return failure ?? { value: shares.items };
  }

  /** @param readPage - resolves to the token of the next page */
  async #fetchPages(
    permission: string,
    pageSize: number,
    readPage: (...args: Parameters<FetchPage<unknown>>) => Promise<string | undefined>,
  ): Promise<Missing | undefined> {
    let next: string | undefined;
    do {
      const query = { stale: true, per_page: pageSize, next_token: next };
      const fact = await this.read(permission, (options) => readPage(query, options));
      if ('missing' in fact) return fact;
      next = fact.value;
    } while (next !== undefined && next !== '');
    return undefined;
  }

  protected read<T>(permission: string, request: (options: RequestOptions) => Promise<T>): Promise<Fact<T>> {
    return this.deadline.attempt((options) =>
      request(options).catch(async (error: unknown) => {
        if (!(error instanceof UnexpectedResponse)) throw error;
        // Nomad has no error codes. An unknown node is named in the body, and any other 404 is an unknown route.
        if (error.status === 404 && !/node/i.test(error.body)) throw new Error(NOT_SUPPORTED);
        if (error.status !== 403) throw error;
        this.#tokenProblem ??= this.#checkToken();
        throw new Error((await this.#tokenProblem) ?? `the token lacks ${permission}`);
      }),
    );
  }

  /** Explains why the token is unusable. Resolves to `undefined` if it is valid. */
  async #checkToken(): Promise<string | undefined> {
    if (!this.client.hasToken) return NO_TOKEN;
    const isValid = await this.deadline.attempt((options) =>
      this.client.get('/v1/acl/token/self', { stale: true }, options).then(
        () => true,
        (error: unknown) => !(error instanceof UnexpectedResponse && [403, 404].includes(error.status)),
      ),
    );
    if ('missing' in isValid || isValid.value) return undefined;
    return 'the token is unknown or has expired: set NOMAD_TOKEN to the secret ID of a valid token';
  }
}

const isAutopilotReport = (value: unknown): value is OperatorHealthReply =>
  isObject(value) && Array.isArray(value['Servers']);
