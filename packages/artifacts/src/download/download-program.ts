import { gapsOf, registerGaps, type IsolationGap } from '@steppe/client/internal';
import { programFile, type Clock, type Logger } from '@steppe/runtime';
import { captureProgram, requireMounts, userDirectory, type Captured } from '@steppe/runtime/internal';
import { TRUST_VARIABLES } from '@steppe/runtime/tls/internal';
import { existsSync, realpathSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { placeDownload } from '../files/place-files.js';
import { fullAddress } from '../source/full-address.js';
import { findCovers, findUnhidden, type Cover } from './covers.js';
import type { DownloadReply, DownloadRequest } from './download-request.js';
import type { DownloadSettings } from './download-settings.js';
import { isolatedCommand, userMappings, type Isolation } from './isolation.js';
import { findSshConfigFiles } from './ssh-config-files.js';

export interface DownloadProgramDeps {
  readonly settings: DownloadSettings;
  /** The agent's environment. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The agent's configuration, keys and data, which isolated downloads cannot read. */
  readonly hiddenPaths?: readonly string[];
  /** Default: the program of this package. */
  readonly program?: string;
}

interface DownloadContext {
  /** The only directory that the program can write to. It contains the request's temporary directory. */
  readonly folder: string;
  /** The directory that contains all allocations, of which the program sees only its own. */
  readonly allocations?: string;
  /** The title of the program in process lists. */
  readonly title?: string;
  readonly signal: AbortSignal;
}

const LOCATION = { packageName: '@steppe/artifacts', name: 'artifact-download', from: import.meta.url };
const GRACE_MS = 3_000;
const MINUTE_MS = 60_000;
const SHORTEST_LIMIT_MS = 30 * MINUTE_MS;

/** Runs the `artifact-download` program without the agent's environment, and moves the downloaded files to the task. */
export class DownloadProgram {
  readonly #deps: DownloadProgramDeps;
  #mapping: Promise<readonly string[] | undefined> | undefined;
  /** Why the latest attempt at isolation has failed. */
  #problem: string | undefined;

  constructor(deps: DownloadProgramDeps) {
    this.#deps = deps;
    registerGaps(this, (allocations) => this.#findGaps(allocations));
  }

  /** Rejects with the reason if the download fails, takes too long or is aborted. */
  async run(request: DownloadRequest, context: DownloadContext): Promise<void> {
    const { folder, allocations, title = 'steppe-download', signal } = context;
    const { clock, program = programFile(LOCATION) } = this.#deps;
    const plain = [process.execPath, program, title] as const;
    await requireMounts(...this.#deps.settings.writable);
    const isolation: Isolation = {
      title,
      mountPoint: request.temporaryFolder,
      withoutMounts: allocations === undefined ? '' : realpathSync(allocations),
      writable: [folder, ...this.#deps.settings.writable].filter(existsSync).map((path) => realpathSync(path)),
      owned: [],
      // The probe hides no paths, so a path that cannot be hidden fails the download instead of disabling isolation.
      covers: [],
    };
    const mapping = await this.#findMapping(isolation);
    const options = { env: this.#environment(request), hasOwnGroup: true, graceMs: GRACE_MS, signal, clock };
    const needsSshConfig = mapping !== undefined && mapping.length > 0 && isRepository(request);
    const owned = needsSshConfig ? await findSshConfigFiles({ ...options, timeoutMs: MINUTE_MS }) : [];
    const [file, ...args] =
      mapping === undefined
        ? plain
        : isolatedCommand(plain, mapping, {
            ...isolation,
            owned,
            covers: await this.#findCovers(request, isolation, program),
          });
    const input = `${JSON.stringify({ credentialHosts: this.#deps.settings.credentialHosts, ...request })}\n`;
    const result = await captureProgram(file, args, {
      ...options,
      input,
      keepsInputOpen: true,
      timeoutMs: longestMs(request),
    });
    const { problem, staged } = parseReply(result);
    if (problem !== undefined) throw new Error(problem);
    if (staged !== undefined) await placeDownload(staged, request);
  }

  async #findGaps(allocations: string): Promise<readonly IsolationGap[]> {
    const { settings, hiddenPaths = [], program = programFile(LOCATION) } = this.#deps;
    if (settings.disableIsolation) return gapsOf('DOWNLOADS_UNISOLATED', 'disable_filesystem_isolation is set');
    await requireMounts(allocations, ...hiddenPaths);
    const withoutMounts = existsSync(allocations) ? realpathSync(allocations) : '';
    const trial = {
      title: 'steppe-download',
      mountPoint: tmpdir(),
      withoutMounts,
      writable: [],
      owned: [],
      covers: [],
    };
    if ((await this.#findMapping(trial)) === undefined)
      return gapsOf('DOWNLOADS_UNISOLATED', this.#problem ?? 'the node does not run Linux');
    return gapsOf('DOWNLOADS_SEE_FILES', ...findUnhidden(hiddenPaths, [process.execPath, program]));
  }

  async #findMapping(isolation: Isolation): Promise<readonly string[] | undefined> {
    this.#mapping ??= this.#tryIsolation(isolation);
    const mapping = await this.#mapping.catch((error: unknown) => {
      this.#mapping = undefined;
      throw error;
    });
    // The failure may be transient, such as a lack of memory.
    if (mapping === undefined) this.#mapping = undefined;
    return mapping;
  }

  /**
   * Finds the user mapping with which this node lets the agent create mount namespaces.
   * @returns `undefined` if there is none, as in some containers and systems
   */
  async #tryIsolation(isolation: Isolation): Promise<readonly string[] | undefined> {
    const { settings, clock, logger } = this.#deps;
    if (process.platform !== 'linux' || settings.disableIsolation) return undefined;
    const options = { env: { PATH: PROGRAMS }, hasOwnGroup: true, timeoutMs: MINUTE_MS, clock };
    let problem: string | undefined;
    for (const mapping of userMappings()) {
      const before = problem;
      const [file, ...args] = isolatedCommand(['true'], mapping, isolation);
      problem = await captureProgram(file, args, options).then(
        ({ code, stderr }) => (code === 0 ? undefined : stderr),
        (error: NodeJS.ErrnoException) => {
          // A stalled disk says nothing about what the node allows.
          if (error.code === 'ETIMEDOUT') throw new Error(`cannot isolate the download: ${error.message}`);
          return `${file}: ${error.message}`;
        },
      );
      if (problem !== undefined) continue;
      if (before !== undefined)
        logger.warn('artifact downloads cannot use the ssh settings of the agent', { error: before });
      return mapping;
    }
    if (this.#problem === undefined)
      logger.warn('artifact downloads are not isolated from the node', { error: problem });
    this.#problem = problem;
    return undefined;
  }

  async #findCovers(
    request: DownloadRequest,
    { withoutMounts, writable }: Isolation,
    program: string,
  ): Promise<readonly Cover[]> {
    const { settings, environment, hiddenPaths = [] } = this.#deps;
    const { HOME: home = '', ...variables } = this.#environment(request);
    // These directories hold the saved connection, and the files of the user's other agents.
    const userDirectories = [{ HOME: home }, environment].flatMap((each) => [
      userDirectory('XDG_CONFIG_HOME', each) ?? '',
      userDirectory('XDG_DATA_HOME', each) ?? '',
    ]);
    const visibility = {
      hidden: [...hiddenPaths, ...userDirectories, withoutMounts].filter((path) => path !== ''),
      shown: [
        ...writable,
        ...(settings.readable ?? []),
        // The program skips a file that the allocation already has.
        dirname(request.destination.root),
        ...HOME_FILES.map((name) => join(home, name)),
        ...Object.values(variables)
          .flatMap((value) => value.split(/[:\s]/))
          .filter(isAbsolute),
      ],
      programs: [process.execPath, program],
    };
    await requireMounts(...visibility.hidden, ...visibility.shown);
    return findCovers(visibility);
  }

  #environment({ temporaryFolder }: DownloadRequest): Readonly<Record<string, string>> {
    const { settings, environment } = this.#deps;
    const passed = [...TRUST_VARIABLES, ...settings.variables].flatMap((name) => {
      const value = environment[name];
      return value === undefined ? [] : [[name, value] as const];
    });
    const home = environment['HOME'] ?? homedir();
    return { PATH: PROGRAMS, HOME: home, TMPDIR: temporaryFolder, ...Object.fromEntries(passed) };
  }
}

const PROGRAMS = '/usr/local/bin:/usr/bin:/bin';
/** The home of a service's user is often its data directory. */
const HOME_FILES = ['.aws', '.config/git', '.git-credentials', '.gitconfig', '.netrc', '.ssh'];

const longestMs = ({ limits }: DownloadRequest): number =>
  Math.max(SHORTEST_LIMIT_MS, limits.httpReadTimeoutMs, limits.gitTimeoutMs, limits.s3TimeoutMs) + MINUTE_MS;

function isRepository({ source }: DownloadRequest): boolean {
  try {
    return fullAddress(source).kind === 'git';
  } catch {
    // The program reports what is wrong with the source.
    return false;
  }
}

function parseReply({ stdout, stderr }: Captured): DownloadReply {
  if (stdout.length > 0) return JSON.parse(stdout.toString()) as DownloadReply;
  const reason = stderr.slice(-1_000);
  return { problem: `the download process exited unexpectedly${reason === '' ? '' : `: ${reason}`}` };
}
