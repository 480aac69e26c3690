// What `ingress enable` finds out before it replaces an ingress that works.
import type { AllocationListStub, ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  awaitAllocation,
  hasEnded,
  INGRESS_JOB,
  ingressText,
  planJob,
  PROXY_TASK,
  registerJob,
  TRIAL_JOB,
  trialText,
  type IngressPlacement,
  type IngressSettings,
} from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';
import { watchUntil } from '#workstation';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { readBody } from '../shared/read-body.js';
import { MAX_VERSION_BYTES } from './traefik-version.js';

const LEAST_MEMORY = 256;

/** An allocation that is stopping still has the ports and the memory. */
export async function awaitStopped(client: ApiClient, nodeId: string, io: CliIo): Promise<void> {
  const isFree = (all: readonly AllocationListStub[]): boolean =>
    all.every((each) => each.NodeID !== nodeId || each.DesiredStatus === 'run' || hasEnded(each));
  if (isFree((await unlessMissing(client.get('/v1/job/{id}/allocations', INGRESS_JOB))) ?? [])) return;
  io.writeOut('Waiting for the earlier ingress to stop\n');
  await watchUntil(
    { client, report: eventPrinter(io) },
    (options) => client.watch('/v1/job/{id}/allocations', INGRESS_JOB, options),
    isFree,
  );
}

/** Halves the memory while the node lacks it. */
export async function fitMemory(
  client: ApiClient,
  settings: IngressSettings,
  placement: IngressPlacement,
): Promise<IngressPlacement> {
  if (placement.memory <= LEAST_MEMORY) return placement;
  const { FailedTGAllocs, Annotations } = await planJob(client, ingressText(settings, placement));
  const isShort = Object.values(FailedTGAllocs ?? {}).some(
    (each) => each?.DimensionExhausted?.['memory'] !== undefined,
  );
  if (!isShort && (Annotations?.PreemptedAllocs ?? []).length === 0) return placement;
  return fitMemory(client, settings, {
    ...placement,
    memory: Math.max(LEAST_MEMORY, Math.floor(placement.memory / 2)),
  });
}

/**
 * Runs another program or image once.
 * @returns what it prints about its version; `undefined` if the node has no room
 * @throws an `Error` if it fails
 */
export async function tryProgram(
  client: ApiClient,
  settings: IngressSettings,
  { nodeId, pullsAgain }: { readonly nodeId: string; readonly pullsAgain: boolean },
  io: CliIo,
): Promise<string | undefined> {
  const text = trialText(settings, nodeId, pullsAgain);
  const purge = (): Promise<unknown> => client.delete('/v1/job/{id}', { id: TRIAL_JOB, purge: true });
  await purge();
  if (Object.keys((await planJob(client, text)).FailedTGAllocs ?? {}).length > 0) return undefined;
  io.writeOut(`Trying ${oneLine(settings.source)}\n`);
  const { JobModifyIndex } = await registerJob(client, text, 0);
  const {
    ID: id,
    ClientStatus,
    TaskStates,
  } = await awaitAllocation({ client, report: eventPrinter(io) }, TRIAL_JOB, (all) =>
    all.find((each) => each.CreateIndex >= JobModifyIndex && hasEnded(each)),
  );
  const output = await client
    .download('/v1/client/fs/logs/{id}', { id, task: PROXY_TASK, type: 'stdout', plain: true })
    .then(({ body }) => readBody(body, MAX_VERSION_BYTES))
    .catch(() => '');
  await purge();
  if (ClientStatus === 'complete') return String(output);
  const event = TaskStates?.[PROXY_TASK]?.Events?.findLast(({ Type }) => /Terminated|Fail/.test(Type));
  throw new Error(
    oneLine(
      `The ingress stays as it is, because \`${settings.source} version\` has failed on its node: ${event?.DisplayMessage ?? ClientStatus}`,
    ),
  );
}
