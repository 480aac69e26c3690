// An app's own Node.js is uploaded with its releases, so nodes need no access to a mirror.
import type { NodeListStub } from '@steppe/api';
import type { Environment } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { readTextFile } from '@steppe/values/internal';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import satisfies from 'semver/functions/satisfies.js';
import intersects from 'semver/ranges/intersects.js';
import subset from 'semver/ranges/subset.js';
import validRange from 'semver/ranges/valid.js';
import {
  ancestorsOf,
  fetchNodeArchive,
  hashTree,
  isWorkspaceRoot,
  messagesTo,
  readArchive,
  readEntry,
  resolveNodeVersion,
  type FileTree,
  type Package,
} from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { isFile } from '../project/node-command.js';
import type { Targets } from '../project/target-nodes.js';
import type { AppState } from '../record/app-state.js';
import type { Trust } from '../record/trusted-releases.js';
import { TERMS } from '../terms.js';
import { findUpload, hasSameFiles } from '../uploads/earlier-upload.js';
import { abiOfVersion, assumedSystem, libcFamily, libcMinor, readSystems, type NodeSystem } from './node-systems.js';

export interface OwnNode {
  readonly version: string;
  /** The nodes that can run it, which share a platform and a family of C libraries. */
  readonly systems: readonly [NodeSystem, ...NodeSystem[]];
  /** The name of the upload with this Node.js. */
  readonly name: string;
  /** The files to upload, or the source of an upload that the app already has. */
  readonly files: FileTree | string;
  readHeaders(): Promise<FileTree>;
}

interface Choice {
  readonly app: AppState;
  readonly trusts: Trust;
  readonly project: Package;
  readonly targets: Targets;
  readonly setting: string | undefined;
  readonly isStaged: boolean;
  readonly environment: Environment;
}

interface VersionRequirement {
  readonly file: string;
  readonly range: string;
}

/** Older versions load the modules of `--import` side by side, so the driver would start the app before its loader. */
const SUPPORTED = '^20.12 || >=22';
const OLDEST_GLIBC = 28;
const ARCHIVE_CPUS: Readonly<Record<string, string>> = { amd64: 'x64', arm: 'armv7l', 386: 'x86' };
/** Every instance unpacks the archive, so npm, the headers and the manual are left out. */
const isNeeded = (name: string): boolean => /^(?:bin\/node$|LICENSE$|lib\/(?!node_modules\/))/.test(name);

const attributeOf = ({ Drivers }: NodeListStub, name: string): string | undefined =>
  Drivers['node']?.Attributes?.[`driver.node.${name}`];

const allows = (range: string, version: string): boolean => satisfies(version, range, { includePrerelease: true });

/**
 * Chooses the Node.js that runs an app.
 * @returns `undefined` if the app uses the nodes' Node.js
 * @throws APP_DOWNLOAD_FAILED, APP_REFUSED, APP_SETTING_INVALID
 */
export async function chooseNode(
  session: Session,
  choice: Choice,
  warn: (text: string) => void,
): Promise<OwnNode | undefined> {
  const { app, targets, isStaged, setting } = choice;
  const current = setting === '' ? undefined : app.spec?.runtime.node;
  const nodeVersions = [...new Set(targets.nodes.flatMap((each) => attributeOf(each, 'version') ?? []))];
  // An exported job follows `engines` and `.nvmrc` only if it already has its own Node.js. Otherwise the user's job
  // file would lack the artifact.
  const follows = setting === undefined && (!isStaged || current !== undefined);
  const requirements = await readRequirements(choice, session, follows);
  const unmet = (versions: readonly string[]): readonly VersionRequirement[] =>
    requirements.filter(({ range }) => !versions.every((version) => allows(range, version)));
  let own: OwnNode | undefined;
  let remedy = 'The setting "node" chooses the version';
  if (setting !== undefined && setting !== '') {
    const isSameName = validRange(setting) === null && setting === app.spec?.nodeSetting;
    const isKept = current !== undefined && (isSameName || allows(setting, current));
    own = await getNode(session, choice, isKept ? current : setting, warn);
  } else if (follows && unmet(current === undefined ? nodeVersions : [current]).length > 0) {
    try {
      own = await getNode(session, choice, commonRange(requirements), warn);
    } catch (error) {
      if (!isSteppeError(error, 'APP_DOWNLOAD_FAILED') && !isSteppeError(error, 'APP_REFUSED')) throw error;
      remedy = errorMessage(error);
    }
  }
  if (current !== undefined) own ??= await getNode(session, choice, current, warn);
  const running = own === undefined ? nodeVersions : [own.version];
  for (const { file, range } of unmet(running)) {
    const others = running.filter((version) => !allows(range, version)).join(', ');
    warn(
      `${file} asks for Node.js ${range}, but ${own === undefined ? 'nodes run' : 'the app runs'} ${others}. ${remedy}`,
    );
  }
  if (own !== undefined)
    session.report({ type: 'notice', message: `Node.js: ${own.version}, on nodes with ${own.systems[0].platform}` });
  return own;
}

/** @param resolvesNames - whether to ask the mirror for the meaning of a name such as `lts/jod` */
async function readRequirements(
  { project, environment }: Choice,
  session: Session,
  resolvesNames: boolean,
): Promise<readonly VersionRequirement[]> {
  const path = ancestorsOf(project.directory)
    .filter((each) => isFile(join(each, '.nvmrc')))
    .find((each) => each === project.directory || isWorkspaceRoot(each));
  const lines = path === undefined ? [] : readTextFile(join(path, '.nvmrc')).split('\n');
  let range = lines.map((line) => line.split('#')[0]?.trim() ?? '').find((line) => line !== '') ?? '';
  if (validRange(range) === null && !/^(?:node|stable|latest|current|default|system|lts(?:\/.+)?)$/i.test(range))
    messagesTo(
      session.report,
      'warning',
    )('.nvmrc is ignored, because it names no version of Node.js, such as 24 or lts/jod');
  // `lts/*` and `node` mean whatever is installed, so they exclude nothing.
  if (resolvesNames && /^lts\/[a-z]/i.test(range)) {
    try {
      range = `${Number.parseInt(await resolveNodeVersion(range, [], { ...session, environment }), 10)}`;
    } catch (error) {
      if (!isSteppeError(error, 'APP_DOWNLOAD_FAILED')) throw error;
      messagesTo(
        session.report,
        'warning',
      )(`.nvmrc asks for Node.js ${range}, which is ignored. ${errorMessage(error)}`);
    }
  }
  return [
    { file: 'package.json', range: project.manifest.engines['node'] ?? '' },
    { file: '.nvmrc', range },
  ].filter((wish) => wish.range !== '' && validRange(wish.range) !== null);
}

/** Intersects the required ranges. If they contradict each other, the first one wins. */
function commonRange(requirements: readonly VersionRequirement[]): string {
  const [first = '', second] = requirements.map(({ range }) => range);
  if (second === undefined || !intersects(first, second)) return first;
  if (subset(second, first)) return second;
  return (validRange(first) ?? '')
    .split('||')
    .map((each) => `${each} ${validRange(second)}`)
    .join(' || ');
}

async function getNode(
  session: Session,
  choice: Choice,
  wanted: string,
  warn: (text: string) => void,
): Promise<OwnNode> {
  const [first, ...others] = await readAbleSystems(session, choice);
  const options = { ...session, environment: choice.environment };
  const [, cpu = ''] = first.platform.split('/');
  const platform = `linux-${ARCHIVE_CPUS[cpu] ?? cpu}${first.libc === 'musl' ? '-musl' : ''}`;
  const isExcluded = validRange(wanted) !== null && !intersects(wanted, SUPPORTED, { includePrerelease: true });
  const version = isExcluded ? wanted : await resolveNodeVersion(wanted, [platform], options);
  if (!allows(SUPPORTED, version))
    throw appError('APP_REFUSED', `An app needs Node.js ${SUPPORTED}, and cannot run with ${version}.`);
  const root = resolve('/node');
  const read = async (isWanted: (name: string) => boolean): Promise<FileTree> => {
    const { path } = await fetchNodeArchive(version, platform, options);
    return { root, entries: await readArchive(readFileSync(path), root, isWanted) };
  };
  const name = `node-v${version}-${platform}`;
  const verify = async (source: string): Promise<FileTree | string> => {
    try {
      const official = await read(isNeeded);
      if (await hasSameFiles(session, source, await hashTree(name, official))) return source;
      warn(`the Node.js ${version} that another token has uploaded differs from the mirror's, which replaces it`);
      return official;
    } catch (error) {
      if (!isSteppeError(error, 'APP_DOWNLOAD_FAILED')) throw error;
      // If the mirror works, the upload is refused. Otherwise the other token could evade the check by naming a version
      // that does not exist.
      if ((await resolveNodeVersion('node', [platform], options).catch(() => undefined)) !== undefined)
        throw appError(
          'APP_DOWNLOAD_FAILED',
          `The Node.js that another token has uploaded cannot be checked; ${TERMS[choice.app.caller].setting('node')} chooses another version. ${error.message}`,
        );
      warn(`the app keeps the Node.js ${version} that another token has uploaded, unchecked. ${error.message}`);
      return source;
    }
  };
  const trusted = choice.isStaged ? undefined : await findUpload(session, choice.app, name, choice.trusts);
  const foreign = choice.isStaged || trusted !== undefined ? undefined : await findUpload(session, choice.app, name);
  const files = trusted ?? (await (foreign === undefined ? read(isNeeded) : verify(foreign)));
  if (typeof files !== 'string' && !files.entries.some(({ path }) => path === join(root, 'bin/node')))
    throw appError('APP_DOWNLOAD_FAILED', `The archive ${name}.tar.gz has no bin/node.`);
  const abi = abiOfVersion(version) ?? abiOfHeader(await read((each) => each === 'include/node/node_version.h'));
  const withNode = (system: NodeSystem): NodeSystem => ({ ...system, version, abi });
  const readHeaders = (): Promise<FileTree> => read((each) => each.startsWith('include/'));
  return { version, systems: [withNode(first), ...others.map(withNode)], name, files, readHeaders };
}

function abiOfHeader({ entries: [file] }: FileTree): number | undefined {
  const text = file?.type === 'file' ? readEntry(file).toString() : '';
  return Number(/#define NODE_MODULE_VERSION (\d+)/.exec(text)?.[1]) || undefined;
}

async function readAbleSystems({ client }: Session, { app, targets }: Choice): Promise<OwnNode['systems']> {
  const refuse = (need: string): Error =>
    appError(
      'APP_REFUSED',
      `An app's own Node.js needs ${need}. With ${TERMS[app.caller].setting('node', '')}, the app has that of the nodes.`,
    );
  if (targets.isolation !== 'sandbox') throw refuse('the sandbox');
  if (targets.nodes.length === 0) return [assumedSystem(app.spec?.runtime.platform ?? 'linux/amd64')];
  const systems = await readSystems(client, targets, app);
  const [first, ...others] = systems.filter(({ libc }) => libcMinor(libc) >= OLDEST_GLIBC);
  if (first === undefined) throw refuse(`a node with glibc 2.${OLDEST_GLIBC} or later`);
  return [
    first,
    ...others.filter(
      ({ platform, libc }) => platform === first.platform && libcFamily(libc) === libcFamily(first.libc),
    ),
  ];
}
