import { changedValues, variablePath } from '@steppe/domain/apps/internal';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { forgetDigests, messagesTo } from '#workstation';
import { requireTarget } from '../choice/target-places.js';
import { refuseLossesAfterBuild, refuseLossesBeforeBuild } from '../earlier/refuse-losses.js';
import { appError } from '../errors.js';
import type { Report, Session } from '../events.js';
import { fitRelease } from '../native/fit-release.js';
import { chooseNode } from '../native/own-node.js';
import { withCompiled } from '../native/with-compiled.js';
import { changedError, type AppState } from '../record/app-state.js';
import { settingsOf } from '../record/settings.js';
import { checkValues, currentKeys, valuesAt, type Values } from '../record/stored-values.js';
import { readTrust } from '../record/trusted-releases.js';
import { TERMS, type Terms } from '../terms.js';
import { findUpload } from '../uploads/earlier-upload.js';
import { planVolumes } from '../volumes/app-volumes.js';
import { readCommands, type AppCommands } from './app-commands.js';
import { chooseBuildValues, type AllowedValues } from './build-values.js';
import { runBuilds } from './build.js';
import { compareCommits, describeCommit, readCommit, readLineage, type OwnCommit } from './commit.js';
import type { Start } from './entry-point.js';
import { describeKeptValues, givenNamesAfter, mergeValues, refuseStaleValues } from './given-values.js';
import { ensureIgnored } from './ignore-file.js';
import { keptSettings } from './kept-settings.js';
import { packageApp, type PackagedApp } from './package-app.js';
import { readInstallation, type Installation } from './packages.js';
import type { BuildRequest, ProjectBuild } from './project-build.js';
import { describeRelease } from './release-notices.js';
import { hashFiles, stageFiles } from './ship-files.js';
import { describeOutsideLinks } from './site-links.js';
import { findTargets, type Targets } from './target-nodes.js';
import { envFileWarnings, valueWarnings } from './value-warnings.js';

/** The context that all steps of a build share. */
interface Context extends Session {
  readonly app: AppState;
  readonly request: BuildRequest;
  readonly terms: Terms;
  readonly warn: (text: string) => void;
}

/** The results of a build that are reused when it is adapted to a later state of the app. */
interface Built extends OwnCommit {
  /** The values that were passed to the build scripts, or `undefined` if no script has run. */
  readonly passed: Values | undefined;
  readonly sources: readonly string[];
}

/** Builds the project of an app, and hashes its files. It writes nothing to the region. */
export function buildProject(session: Session, app: AppState, request: BuildRequest): Promise<ProjectBuild> {
  const warned = new Set<string>();
  /** When a build is adapted to a later state, only warnings that have not been shown yet are reported. */
  const run = ({ report, ...rest }: Session, state: AppState, earlier?: Built): Promise<ProjectBuild> => {
    const reportNew: Report = (event) => {
      const isNewWarning = event.type === 'warning' && !warned.has(event.message);
      if (isNewWarning) warned.add(event.message);
      if (isNewWarning || earlier === undefined) report(event);
    };
    return assemble({ ...rest, report: reportNew }, state, request, { earlier, run });
  };
  return run(session, app);
}

interface Adaptation {
  readonly earlier: Built | undefined;
  readonly run: (session: Session, app: AppState, earlier: Built) => Promise<ProjectBuild>;
}

async function assemble(
  session: Session,
  app: AppState,
  original: BuildRequest,
  { earlier, run: repeat }: Adaptation,
): Promise<ProjectBuild> {
  const request = { ...original, values: mergeValues(app, original) };
  const { project, settings: chosen, values, environment, isStaged = false } = request;
  const [terms, warn] = [TERMS[app.caller], messagesTo(session.report, 'warning')];
  const context = { ...session, app, request, terms, warn };
  requireReplaceable(context);
  checkValues(values ?? new Map(), terms);
  // When a build is adapted, the new plan checks for concurrent changes of values instead.
  if (earlier === undefined) refuseStaleValues(app, original);
  valueWarnings(original.values ?? new Map()).forEach(warn);
  describeKeptValues(app, original).forEach(warn);
  const volumes = planVolumes(app, chosen.volumes ?? {}, project.directory, isStaged);
  const installation = readInstallation(project);
  const commit = earlier?.commit ?? (await readCommit(project.directory, environment));
  const lineage = earlier === undefined ? await readLineage(project.directory, environment) : earlier.lineage;
  const replaces = await compareCommits(project.directory, environment, { commit, lineage }, app.record);
  if (replaces?.relation === 'newer' && earlier === undefined && !isStaged && request.allowsOlder !== true)
    throw appError(
      'APP_REFUSED',
      `Nothing was deployed, because the app has ${describeCommit(replaces)}. To go back on purpose, deploy with ${terms.allowOlder}.`,
    );
  // An unknown relation is only a notice, because it is normal with the shallow clones of CI.
  if (replaces?.relation === 'unknown')
    session.report({ type: 'notice', message: `The app has ${describeCommit(replaces)}` });
  const targets = await readTargets(context);
  if (volumes.mounts.length > 0 && targets.isolation !== 'sandbox')
    throw appError('APP_REFUSED', 'Volumes need the sandbox. Without it, the app can use any directory of its node.');
  const entry = (chosen.entry ?? (chosen.web === undefined ? app.spec?.entry : '')) || undefined;
  const commands = readCommands(project, chosen, { hasEntry: entry !== undefined });
  const domains = [chosen.domain ?? []].flat();
  if (domains.length > 0 && !commands.hasWeb) throw appError('APP_PROJECT_INVALID', 'A domain needs a web process.');
  refuseLossesBeforeBuild({ app, request, installation, commands, entry, isolation: targets.isolation });
  if (request.valuesFile !== undefined) ignoreValuesFile(installation, request.valuesFile, session.report);

  const caveats: string[] = [];
  const addCaveat = (text: string): void => {
    caveats.push(text);
    warn(text);
  };
  const trusts = await readTrust(session.client, app);
  const kept = keptSettings(app, trusts, original);
  kept.warnings.forEach(addCaveat);
  const place = { app, targets, isStaged, environment };
  const nodeSetting = chosen.node ?? app.spec?.nodeSetting;
  const node = await chooseNode(session, { ...place, trusts, project, setting: nodeSetting }, addCaveat);
  const passed = await runScripts(context, installation, commands, earlier);

  const hasNodeOptions = values?.has('NODE_OPTIONS') ?? 'NODE_OPTIONS' in currentKeys(app);
  const replaced = Object.keys(volumes.links);
  const isEntryInFile = chosen.entry !== undefined && !request.overridden.includes('entry');
  const entryTerms = isEntryInFile ? TERMS.program : terms;
  const packaged = packageApp(installation, commands, { entry, terms: entryTerms, replaced, hasNodeOptions });
  const outsideLinks = describeOutsideLinks({ project, packaged, volumes });
  refuseLossesAfterBuild({ app, request, installation, commands, entry, packaged, outsideLinks });
  if (outsideLinks !== '')
    warn(`the site follows no link out of its directory. Copy the files of these into it: ${outsideLinks}`);
  const isNewProgram = app.spec === undefined && isProgram(packaged, entry === undefined ? commands.start : undefined);
  const privatePort = commands.hasWeb ? await choosePrivatePort(context, domains) : undefined;
  // An exported job does not get the default `restartUnhealthy` of new apps, because it may have long been running.
  const settings = settingsOf(
    {
      ...(isStaged && !kept.spec && { restartUnhealthy: false }),
      ...(isNewProgram && { run: 'program' as const }),
      ...chosen,
      ...(privatePort !== undefined && { privatePort }),
    },
    kept.spec,
  );
  if (settings.isolation === 'process' && chosen.isolation === undefined)
    warn(
      `the app keeps running without isolation, as its job does; ${terms.setting('isolation', 'sandbox')} changes that`,
    );
  const { release, warnings, ...fitted } = await fitRelease(session, packaged.release, {
    ...place,
    installation,
    node,
  });
  const subject = { app, project, packaged: { ...packaged, release }, commands, settings, volumes, node };
  describeRelease(subject, session.report);
  warnings.forEach(addCaveat);

  const files = isStaged ? stageFiles(subject) : await hashFiles(subject, request);
  if (earlier !== undefined && !isDeepStrictEqual(files.sources, earlier.sources))
    throw changedError(app, 'another change came first, and the files to deploy are no longer those of the build');

  let build: ProjectBuild = {
    ...subject,
    ...files,
    scope: request.scope,
    target: request.claimedTarget ?? (request.keepsTarget === true ? app.spec?.target : undefined),
    isolation: targets.isolation,
    host: targets.nodes.some(({ Address }) => Address?.includes(':')) ? '::' : '0.0.0.0',
    placement: fitted.placement,
    compiled: [],
    compiling: fitted.compiling,
    caveats,
    nodeSetting,
    framework: commands.framework,
    domains,
    entry,
    commit,
    lineage,
    givenNames: givenNamesAfter(app, original),
    replaces,
    isStaged,
    values: values && (() => values),
    forgetDigests: () => forgetDigests(environment),
    adaptTo: (later, state) => repeat(later, state, { commit, lineage, passed, sources: files.sources }),
  };
  for (const compilation of fitted.compiling?.compilations ?? []) {
    const source = await findUpload(session, app, compilation.name, trusts);
    if (source !== undefined) build = withCompiled(build, compilation, source);
  }
  return build;
}

/** Refuses to build if the deployment would replace another target's app, or a job that is not an app. */
function requireReplaceable({ app, request, terms }: Context): void {
  const { force = false, isStaged = false } = request;
  if (app.spec !== undefined && !force) requireTarget(request, app.spec);
  if (app.job !== undefined && app.spec === undefined && !force && !isStaged)
    throw appError(
      'APP_REFUSED',
      `The job "${app.name}" exists, and \`steppe deploy\` did not create it. Choose ${terms.otherName}, or replace it with ${terms.force}.`,
    );
}

/**
 * Runs the build scripts, unless an earlier pass has run them.
 * @returns the values that were passed to the scripts
 * @throws APP_CHANGED if the scripts have already run with other values
 */
async function runScripts(
  context: Context,
  installation: Installation,
  commands: AppCommands,
  earlier: Built | undefined,
): Promise<Values | undefined> {
  const { app, request, terms, warn } = context;
  const { project, settings, values: given, environment } = request;
  const values = given ?? valuesAt(app, currentKeys(app));
  const allowed: AllowedValues = settings.buildEnv ?? 'public';
  if (values === undefined && (allowed === 'public' || allowed.length > 0))
    warn(`the build lacks the stored values, because the token may not read the variable ${variablePath(app.name)}`);
  commands.warnings.forEach(warn);
  if (values !== undefined) envFileWarnings(project.directory, values, commands.framework, terms).forEach(warn);
  const options = { ...context, values: values ?? new Map<string, string>(), allowed, commands, environment };
  if (earlier === undefined) return request.skipsBuild === true ? undefined : runBuilds(installation, options);
  if (earlier.passed === undefined) return undefined;
  const passed = chooseBuildValues(options.values, { allowed, framework: commands.framework }, options);
  const changed = changedValues(Object.fromEntries(earlier.passed), Object.fromEntries(passed));
  if (changed.length > 0)
    throw changedError(app, `the build lacks the change to ${changed.join(', ')}, so deploy again`);
  return passed;
}

/**
 * Decides whether the port is private. The job states that explicitly, because nodes of 0.6.0 do not derive it. An app
 * without a domain can get a private port too, because the ingress serves all apps of its namespaces.
 */
async function choosePrivatePort(
  { client, app, request }: Context,
  domains: readonly string[],
): Promise<boolean | undefined> {
  if (request.isStaged === true) return undefined;
  const { privatePort, port } = settingsOf(request.settings, app.spec);
  if (privatePort !== undefined || domains.length > 0) return privatePort ?? true;
  const isServed =
    port === 0 && (await client.get('/v1/steppe/ingress', { stale: true })).Namespaces.includes(app.namespace);
  return isServed || undefined;
}

/**
 * Whether the entry point is a plain program. A module that no command starts may instead be written for the node
 * driver, and expect its default export to be called.
 */
const isProgram = ({ entry }: PackagedApp, start: Start | undefined): boolean =>
  entry === undefined ||
  entry.isSite ||
  entry.isBuiltServer ||
  start !== undefined ||
  !readFileSync(entry.module).includes('export');

function ignoreValuesFile({ local }: Installation, path: string, report: Report): void {
  if (!statSync(path).isFile()) return;
  for (const file of local.flatMap(({ directory }) => ensureIgnored(directory, realpathSync(path)) ?? []))
    report({ type: 'notice', message: `Added ${path} to ${file}, so that no release includes it` });
}

async function readTargets({ client, app, request, terms, warn }: Context): Promise<Targets> {
  const { isolation } = settingsOf(request.settings, app.spec);
  if (request.isOffline === true) return { isolation: isolation ?? 'sandbox', nodes: [] };
  return findTargets(client, isolation, terms, warn);
}
