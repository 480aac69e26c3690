import { hashTree, hashUnchangedTree, relativeName, uploadSource, type FileTree } from '#workstation';
import { PREVIOUS_DIRECTORY } from '../jobs/app-runtime.js';
import { NO_HELPER } from '../jobs/batch-jobs.js';
import type { Artifact } from '../record/app-spec.js';
import { listHelper } from '../uploads/helper-files.js';
import { withAssetsPart } from './package-app.js';
import type { BuildRequest, ProjectBuild, ShippedFiles } from './project-build.js';
import { stageRelease } from './release.js';

type Subject = Pick<ProjectBuild, 'app' | 'project' | 'packaged' | 'commands' | 'volumes' | 'node'>;

/** Pages stay open across this many updates. */
const KEPT_RELEASES = 3;
const ASSETS = '/assets.tar.gz';

/** Hashes the files for their upload. */
export async function hashFiles(
  subject: Subject,
  { settings, environment, cacheKey }: BuildRequest,
): Promise<ShippedFiles> {
  const parts = withAssetsPart(subject.packaged.release.parts, subject.packaged.assets);
  const uploads = await Promise.all(
    [...parts].map(([part, tree]) =>
      part === 'dependencies' && cacheKey !== undefined
        ? hashUnchangedTree(part, tree, environment, cacheKey)
        : hashTree(part, tree),
    ),
  );
  const sources = uploads.map(uploadSource);
  const { name = '', files: node } = subject.node ?? {};
  const nodeUpload = typeof node === 'object' ? await hashTree(name, node) : undefined;
  const nodeSource = typeof node === 'string' ? node : nodeUpload && uploadSource(nodeUpload);
  if (nodeUpload !== undefined) uploads.push(nodeUpload);
  const earlier =
    parts.has('assets') && settings.previousAssets !== false ? subject.app.spec?.runtime.artifacts : undefined;
  const previous = (earlier ?? [])
    .filter(({ source }) => source.endsWith(ASSETS) && !sources.includes(source))
    .slice(0, KEPT_RELEASES)
    .map(({ source }, at) => ({ source, destination: `${PREVIOUS_DIRECTORY}/${at + 1}` }));
  if (!shipsHelper(subject, previous)) return { sources, nodeSource, previous, uploads, helper: NO_HELPER };
  const files = listHelper();
  const upload = await hashTree('helper', files);
  return {
    sources,
    nodeSource,
    previous,
    uploads: [...uploads, upload],
    helper: { source: uploadSource(upload), module: files.module },
  };
}

/** Copies the files into the project, for a job file of the user's. */
export function stageFiles(subject: Subject): ShippedFiles {
  const { parts } = subject.packaged.release;
  const files = shipsHelper(subject, []) ? listHelper() : undefined;
  const trees = new Map<string, FileTree>(parts);
  if (files !== undefined) trees.set('helper', files);
  if (typeof subject.node?.files === 'object') trees.set('node', subject.node.files);
  const staged = stageRelease(trees, subject.project.directory);
  const sourceOf = (part: string): string => `./${relativeName('.', staged.get(part) ?? '')}`;
  const helper = files === undefined ? NO_HELPER : { source: sourceOf('helper'), module: files.module };
  return {
    sources: [...parts.keys()].map(sourceOf),
    nodeSource: subject.node && sourceOf('node'),
    previous: [],
    uploads: [],
    helper,
  };
}

/** Whether the service has a task that needs the helper. */
export const needsHelper = (
  { packaged: { entry, workers }, volumes }: Subject,
  previous: readonly Artifact[],
): boolean =>
  entry?.isSite === true ||
  (entry === undefined && workers.length === 0) ||
  workers.some(({ command }) => command === undefined) ||
  previous.length + Object.keys(volumes.links).length > 0;

const shipsHelper = (subject: Subject, previous: readonly Artifact[]): boolean =>
  needsHelper(subject, previous) || subject.commands.release.length + Object.keys(subject.commands.cron).length > 0;
