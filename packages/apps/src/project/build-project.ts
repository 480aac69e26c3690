import { readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { forgetDigests, messagesTo, type Package } from '#workstation';
import { appError } from '../errors.js';
import type { Report, Session } from '../events.js';
import { fitRelease } from '../native/fit-release.js';
import { chooseNode } from '../native/own-node.js';
import { withCompiled } from '../native/with-compiled.js';
import type { AppState } from '../record/app-state.js';
import { variablePath } from '../record/deployed-job.js';
import { checkSettings, settingsOf, type Settings } from '../record/settings.js';
import { currentKeys, valuesAt } from '../record/stored-values.js';
import { readTrust } from '../record/trusted-releases.js';
import { findUpload } from '../uploads/earlier-upload.js';
import { planVolumes } from '../volumes/app-volumes.js';
import { readCommands } from './app-commands.js';
import { findRules, type AppRules } from './app-rules.js';
import { BUILD_RULES, LEGACY_RULES, STRICT_RULES } from './build-choice.js';
import { defaultAllowed } from './build-values.js';
import { runBuilds } from './build.js';
import { readCommit } from './commit.js';
import type { Start } from './entry-point.js';
import { ensureIgnored } from './ignore-file.js';
import { keptSettings } from './kept-settings.js';
import { isFile } from './node-command.js';
import { packageApp, type PackagedApp } from './package-app.js';
import { readInstallation, type Installation } from './packages.js';
import type { BuildRequest, ProjectBuild } from './project-build.js';
import { describeRelease } from './release-notices.js';
import { hashFiles, stageFiles } from './ship-files.js';
import { describeOutsideLinks } from './site-links.js';
import { findTargets, knowsRun, withRunSetting, type Targets } from './target-nodes.js';
import { judgeEnvFiles, judgeValues } from './value-warnings.js';

/** Builds a project and hashes its files. It only reads from the region. */
export async function buildProject(
  session: Session,
  app: AppState,
  project: Package,
  request: BuildRequest,
): Promise<ProjectBuild> {
  const { report } = session;
  const { settings: chosen, values: given, environment, terms, isStaged = false } = request;
  const warn = messagesTo(report, 'warning');
  checkSettings(chosen);
  if (app.job !== undefined && app.spec === undefined && request.replacesJob !== true && !isStaged)
    throw appError(
      'APP_REFUSED',
      `The job "${app.name}" exists, and \`steppe deploy\` did not create it. Choose ${terms.otherName}, or replace it with ${terms.force}.`,
    );
  const volumes = planVolumes(app, chosen.volumes ?? {}, isStaged);
  const file = Object.keys(volumes.links).find((path) => isFile(join(project.directory, path)));
  if (file !== undefined)
    throw appError(
      'APP_PROJECT_INVALID',
      `A volume is a directory, but ${file} is a file. Move it into a directory, and name that.`,
    );
  const installation = readInstallation(project);
  const commit = await readCommit(project.directory, environment);
  if (request.valuesFile !== undefined) ignoreValuesFile(installation, request.valuesFile, report);
  const targets = await readTargets(session, settingsOf(chosen, app.spec), request);
  if (volumes.mounts.length > 0 && targets.isolation !== 'sandbox')
    throw appError('APP_REFUSED', 'Volumes need the sandbox. Without it, the app can use any directory of its node.');

  const appRules = findRules(app, project, request);
  const { earlier, isLegacy, rules } = appRules;
  const isNew = earlier === undefined;
  const entry = (chosen.entry ?? (chosen.web === undefined ? app.spec?.entry : '')) || undefined;
  const commands = readCommands(project, chosen, { hasEntry: entry !== undefined, isLegacy, rules });
  const domains = [chosen.domain ?? []].flat();
  if (domains.length > 0 && !commands.hasWeb) throw appError('APP_PROJECT_INVALID', 'A domain needs a web process.');
  const caveats: string[] = [];
  const addCaveat = (text: string): void => {
    caveats.push(text);
    warn(text);
  };
  const trusts = await readTrust(session.client, app);
  const kept = keptSettings(app, trusts, request);
  kept.warnings.forEach(addCaveat);
  const context = { app, targets, isStaged, environment };
  const nodeSetting = chosen.node ?? app.spec?.nodeSetting;
  // A job file of the user's would lack the files of a Node.js that it has not asked for.
  const node = await chooseNode(
    session,
    {
      ...context,
      trusts,
      project,
      setting: nodeSetting,
      mayFollow: (isNew || (rules ?? 0) >= BUILD_RULES) && !isStaged,
    },
    addCaveat,
  );
  const { framework } = commands;
  const values = given ?? valuesAt(app, currentKeys(app));
  const allowed = chosen.buildEnv ?? defaultAllowed(appRules, given !== undefined);
  if (values === undefined && (allowed === 'public' || allowed.length > 0))
    warn(`the build lacks the stored values, because the token may not read the variable ${variablePath(app.name)}`);
  const notes = [
    ...commands.warnings,
    ...judgeValues(given ?? new Map()),
    ...(values === undefined ? [] : judgeEnvFiles(project.directory, values, framework)),
  ];
  notes.forEach(warn);
  if (!request.skipsBuild)
    await runBuilds(installation, {
      ...session,
      values: values ?? new Map(),
      allowed,
      commands,
      environment,
    });

  const hasNodeOptions = given?.has('NODE_OPTIONS') ?? 'NODE_OPTIONS' in currentKeys(app);
  const replaced = Object.keys(volumes.links);
  const packaged = packageApp(installation, commands, { entry, isLegacy, replaced, hasNodeOptions });
  if (isLegacy && chosen.legacy === undefined) requireLegacyHistory(packaged, app, appRules);
  const isProgram = isNew && !isLegacy && isKnownProgram(packaged, entry === undefined ? commands.start : undefined);
  const setsRun = isProgram && targets.nodes.length > 0 && targets.nodes.every(knowsRun);
  const settings = settingsOf({ ...chosen, run: chosen.run ?? (setsRun ? 'program' : undefined) }, kept.spec);
  if (settings.isolation === 'process' && chosen.isolation === undefined)
    warn('the app keeps running without isolation, as its job does; -isolation=sandbox changes that');
  const { release, placement, compiling, warnings } = await fitRelease(session, packaged.release, {
    ...context,
    installation,
    node,
  });
  const subject = { app, project, packaged: { ...packaged, release }, commands, settings, volumes, isLegacy, node };
  describeRelease({ ...subject, hasNodeOptions, isNew }, report);
  warnings.forEach(addCaveat);
  if (earlier?.isLegacy === true && !isLegacy && packaged.release.localData.length > 0)
    warn('earlier releases had the files that are now left out, so the app may fail or start with an empty database');
  const links = describeOutsideLinks(subject);
  const followsLinks = links !== '' && appRules.leastRules < STRICT_RULES;
  if (followsLinks) warn(`the site publishes files outside of its directory through these links: ${links}`);
  else if (links !== '')
    warn(`the site follows no link out of its directory. Copy the files of these into it: ${links}`);
  let build: ProjectBuild = {
    ...subject,
    ...(isStaged ? stageFiles(subject, appRules) : await hashFiles(subject, request)),
    scope: request.scope,
    target: request.target,
    isolation: targets.isolation,
    host: targets.nodes.some(({ Address }) => Address?.includes(':')) ? '::' : '0.0.0.0',
    placement,
    compiling,
    caveats,
    nodeSetting,
    framework,
    domains,
    entry,
    followsLinks,
    commit,
    isStaged,
    values: given && (() => given),
    forgetDigests: () => forgetDigests(environment),
  };
  for (const compilation of compiling?.compilations ?? []) {
    const source = await findUpload(session, app, compilation.name, trusts);
    if (source !== undefined) build = withCompiled(build, compilation, source);
  }
  return build;
}

/** Whoever may submit the job can make it look like one of 0.3.0, whose releases include the keys and databases of this machine. */
function requireLegacyHistory(
  { release }: PackagedApp,
  { name }: AppState,
  { leastRules, isAttested }: AppRules,
): void {
  if (release.localData.length === 0 || (leastRules === LEGACY_RULES && isAttested)) return;
  throw appError(
    'APP_REFUSED',
    `Only the job "${name}" says that the app has the rules of 0.3.0, which would upload keys or databases such as ${release.localData[0]?.path}. Pass -legacy=false to leave them out, or -legacy to upload them.`,
  );
}

/** A module that no command starts may be written for the node driver, and rely on the call of its default export. */
const isKnownProgram = ({ entry }: PackagedApp, start: Start | undefined): boolean =>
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

async function readTargets(
  { client, report }: Session,
  { isolation, run }: Settings,
  { isOffline }: BuildRequest,
): Promise<Targets> {
  if (isOffline === true) return { isolation: isolation ?? 'sandbox', nodes: [] };
  const targets = await findTargets(client, isolation, messagesTo(report, 'warning'));
  return run === undefined ? targets : withRunSetting(targets);
}
