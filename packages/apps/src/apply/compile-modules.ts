import { ConnectionFailed, UnexpectedResponse, type AllocationListStub, type Job } from '@steppe/api';
import { APP_META, partId } from '@steppe/domain/apps/internal';
import { decodeJson } from '@steppe/domain/decoding/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { readBody } from '@steppe/runtime/http/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { MIB, oneLine, printable } from '@steppe/values/internal';
import { createHash, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as v from 'valibot';
import { hashTree, isWithin, relativeName, sendUploads, storeInCache, uploadSource, type FileTree } from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { APP_TASK, NODE_DIRECTORY } from '../jobs/app-runtime.js';
import { COMPILE_OUTPUT_MB, compileJob, type BatchJob } from '../jobs/batch-jobs.js';
import { isResultFor, type Compilation } from '../native/compilation.js';
import type { Compiling } from '../native/fit-release.js';
import { checkModules } from '../native/check-modules.js';
import { loadsOn, readBinary } from '../native/native-modules.js';
import { withCompiled } from '../native/with-compiled.js';
import type { ProjectBuild } from '../project/project-build.js';
import type { Runtime } from '../record/app-spec.js';
import { findUpload, hasSameFiles } from '../uploads/earlier-upload.js';
import { sendHelper } from '../uploads/helper-files.js';
import { awaitAllocation, hasEnded, hasStarted, hasSucceeded } from './batch-allocation.js';
import { readPart, registerAttempt, requireRoom } from './register-job.js';

const RESULT = v.array(v.object({ name: v.string(), isExecutable: v.boolean(), base64: v.string() }));
/** The memory sizes to try for the compiler. It gets the largest for which a node has room. */
const MEMORY_MB = [2_048, 1_024, 640, 256];
const SHOWN_CHARACTERS = 4_000;
const POLL_MS = 2_000;
const GYP_NOISE = /^(?:node-pre-)?gyp (?:info|ERR! (?:stack +at|System|command|cwd|node|not ok)).*\n/gm;

interface Work extends Compiling, Compilation {
  readonly build: ProjectBuild;
  readonly runtime: Runtime;
  readonly id: string;
}

/**
 * Compiles the native modules that a build lacks on a node. Many packages have a fallback, so a failure is an error
 * only if the app would lose a module that an earlier release has had compiled.
 */
export async function compileModules(session: Session, planned: ProjectBuild, runtime: Runtime): Promise<ProjectBuild> {
  const { client, report, signal } = session;
  const { compiling } = planned;
  let build = planned;
  if (compiling === undefined) return build;
  for (const compilation of compiling.compilations) {
    const { name, module } = compilation;
    const id = partId(runtime.name, name);
    const earlier = await readPart(client, id);
    const work = { ...compiling, ...compilation, build, runtime, id };
    report({ type: 'notice', message: `Compiling ${module.name} on a node, which can take minutes` });
    try {
      // The result of an interrupted or failed deployment's job is reused, unless its node has deleted the output.
      let files =
        earlier !== undefined && existsSync(markerPathOf(work, earlier))
          ? await awaitResult({ ...session, report: () => undefined }, work, earlier).catch(() => undefined)
          : undefined;
      if (files === undefined) {
        signal?.throwIfAborted();
        files = await awaitResult(session, work, await startJob(session, work));
      }
      const upload = await hashTree(name, files);
      const foreign = await findUpload(session, build.app, name);
      if (foreign !== undefined && (await hasSameFiles(session, foreign, upload)))
        build = withCompiled(build, compilation, foreign);
      else {
        const message = `${module.name} differs from the one that another token has deployed, and replaces it`;
        if (foreign !== undefined) report({ type: 'warning', message });
        build = withCompiled({ ...build, uploads: [...build.uploads, upload] }, compilation, uploadSource(upload));
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (isOutage(error)) throw error;
      // The job is purged, so that it does not remain as a failing job. The next deployment tries again.
      await client.delete('/v1/job/{id}', { id, purge: true }).catch(() => undefined);
      const problem = `${module.name} could not be compiled on a node: ${errorMessage(error)}`;
      const current = planned.app.spec?.runtime.artifacts ?? [];
      if (current.some(({ source }) => isResultFor(module, source) && !planned.compiled.includes(source)))
        throw appError('APP_REFUSED', `Nothing was deployed, because ${problem}`);
      const warnings = [problem, ...checkModules([module], [compiling.system], runtime.isolation).warnings];
      for (const message of warnings) report({ type: 'warning', message });
      build = { ...build, caveats: [...build.caveats, ...warnings] };
    }
  }
  return build;
}

/** An outage says nothing about the module, so it is no reason to deploy without the module. */
const isOutage = (error: unknown): boolean =>
  error instanceof ConnectionFailed ||
  (error instanceof UnexpectedResponse && error.status >= 500) ||
  (error instanceof Error && isOutage(error.cause));

/**
 * Returns the path of the file that records that this machine has started a compile job. Only such a job's result is
 * trusted, because any token of the namespace can register a job with that name.
 */
const markerPathOf = ({ cache }: Work, { ID, JobModifyIndex, Meta }: Job): string =>
  join(
    cache,
    createHash('sha256')
      .update(JSON.stringify([ID, JobModifyIndex, Meta?.[APP_META.attempt]]))
      .digest('hex'),
  );

async function startJob(session: Session, work: Work): Promise<Job> {
  const { client } = session;
  const { build, runtime, name, sources, module, placement, env } = work;
  const inputs = new Map([
    ['local/sources', await hashTree('sources', sources)],
    ['local/tools', await hashTree('node-gyp', await work.listTools())],
  ]);
  if (build.node !== undefined) inputs.set(NODE_DIRECTORY, await hashTree('headers', await build.node.readHeaders()));
  const artifacts = [
    ...runtime.artifacts.filter(({ destination }) => destination === NODE_DIRECTORY),
    ...Array.from(inputs, ([destination, upload]) => ({ source: uploadSource(upload), destination })),
  ];
  const helper = await sendHelper(client);
  const task = { part: name, directory: relativeName(sources.root, module.original.directory), attempt: randomUUID() };
  for (const memory of MEMORY_MB) {
    const attempt = compileJob({ ...runtime, ...placement, artifacts, env, memory }, helper, task);
    try {
      await requireRoom(client, attempt.job);
      await sendUploads(session, [
        ...inputs.values(),
        ...build.uploads.filter((each) => uploadSource(each) === build.nodeSource),
      ]);
      return await registerWhenFree(session, work, attempt);
    } catch (error) {
      if (!isSteppeError(error, 'APP_NO_ROOM')) throw error;
    }
  }
  throw new Error('no node has room for the compiler. Free some memory, and deploy again');
}

/** Registers the compile job, after waiting until any compile job of another deployment has ended. */
async function registerWhenFree({ client, report, signal }: Session, work: Work, job: BatchJob): Promise<Job> {
  const { id } = work;
  for (let hasWaited = false; ; hasWaited = true) {
    const other = await readPart(client, id);
    const own = other === undefined || other.Status === 'dead' ? await registerAttempt(client, job, other) : undefined;
    if (own !== undefined) {
      // A failure is ignored, because without the file an interrupted deployment merely compiles again.
      await storeInCache(markerPathOf(work, own), '').catch(() => undefined);
      return { ...own, Status: 'pending' };
    }
    const message = `Waiting for the compilation of another deployment. \`steppe job stop ${id}\` ends it.`;
    if (!hasWaited) report({ type: 'notice', message });
    await sleep(new SystemClock(), POLL_MS, signal && { signal });
  }
}

async function awaitResult(session: Session, work: Work, { Version, Status, CreateIndex }: Job): Promise<FileTree> {
  const { client, report } = session;
  const { id } = work;
  const find = (all: readonly AllocationListStub[]): AllocationListStub | undefined =>
    all.find(
      (each) =>
        each.JobVersion === Version &&
        each.CreateIndex >= CreateIndex &&
        (hasEnded(each) || each.ClientStatus === 'unknown'),
    );
  const alloc =
    Status === 'dead'
      ? find(await client.get('/v1/job/{id}/allocations', { id }))
      : await awaitAllocation(session, id, find);
  if (alloc !== undefined && hasSucceeded(alloc)) return decodeResult(await readLog(session, alloc, 'stdout'), work);
  if (alloc?.ClientStatus !== 'failed') throw new Error('its job was stopped, or has lost its node. Deploy again');
  const events = alloc.TaskStates?.[APP_TASK]?.Events ?? [];
  const cause = oneLine(events.findLast(({ Type }) => /Terminated|Fail/.test(Type))?.DisplayMessage ?? '');
  if (!hasStarted(alloc)) throw new Error(`its task could not start (${cause})`);
  const output = (await readLog(session, alloc, 'stderr')).toString().replaceAll(GYP_NOISE, '');
  // The output is sanitized, because a dependency's install script has written it.
  report({ type: 'build-output', bytes: Buffer.from(printable(output.slice(-SHOWN_CHARACTERS))) });
  const remedy = /^This node lacks /m.test(output)
    ? '. Any node may be chosen to compile, so run `apt-get install g++ make python3` on all of them, and deploy again'
    : '';
  throw new Error(`its install script failed on ${alloc.NodeName} (${cause})${remedy}`);
}

function readLog(
  { client, signal }: Session,
  { ID: id }: AllocationListStub,
  type: 'stdout' | 'stderr',
): Promise<Buffer> {
  async function* read(): AsyncIterable<Buffer> {
    const query = { id, task: APP_TASK, type, origin: 'start', offset: 0, follow: false } as const;
    for await (const { Data } of client.stream('/v1/client/fs/logs/{id}', query, { signal }))
      yield Buffer.from(Data ?? '', 'base64');
  }
  return readBody(read(), COMPILE_OUTPUT_MB * MIB);
}

/**
 * Decodes the output of a compile job. It can only add files to its own package, and is never written to this machine's
 * disk.
 */
function decodeResult(output: Buffer, { build, module, part, system }: Work): FileTree {
  const { root, parts } = build.packaged.release;
  const taken = new Set(
    [...parts].flatMap(([name, { entries }]) => (name === part ? [] : entries.map(({ path }) => path))),
  );
  const text = gunzipSync(Buffer.from(output.toString(), 'base64'), { maxOutputLength: 500 * MIB }).toString();
  const entries = decodeJson(RESULT, text)
    .map(({ name, isExecutable, base64 }) => {
      const content = Buffer.from(base64, 'base64');
      return { type: 'file', path: join(module.directory, name), size: content.length, isExecutable, content } as const;
    })
    .filter(({ path }) => isWithin(module.directory, join(path, '..')) && !taken.has(path));
  if (loadsOn({ ...module, binaries: entries.flatMap((entry) => readBinary(entry) ?? []) }, system))
    return { root, entries };
  throw new Error('its install script has built nothing that the nodes can load');
}
