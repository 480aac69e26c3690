// This module runs the code of `steppe app revert` for callers that cannot, such as the console. Its requests go
// through the API of this agent with the caller's token, so they are checked and audited like those of the command.
import type { RelayedRequestHandler } from '@steppe/agent-core/internal';
import { ApiClient, UnexpectedResponse, type Transport } from '@steppe/api';
import { applyPlan, type AppEvent } from '@steppe/apps';
import { planAppChange, readAppState } from '@steppe/apps/internal';
import type { AppRevert, RevertCaller, SubmittedRevert } from '@steppe/region-api/internal';
import { AbortScope } from '@steppe/runtime/internal';
import { errorMessage, SteppeError } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';

/** @throws APP_CHANGED, APP_NOT_FOUND, APP_REFUSED */
export async function revertApp(
  api: RelayedRequestHandler,
  { namespace, id: name, version, keepValues, enforceIndex }: AppRevert,
  caller: RevertCaller,
): Promise<SubmittedRevert> {
  const client = new ApiClient({ namespace, transport: transportTo(api, caller) });
  try {
    const app = await readAppState(client, { name, caller: 'command' });
    if (enforceIndex !== undefined && enforceIndex !== app.job?.JobModifyIndex)
      throw new SteppeError({ code: 'APP_CHANGED' }, 'Nothing was reverted, because the app has just changed.');
    const plan = planAppChange(app, { kind: 'revert', to: version, keepValues });
    const warnings = [...plan.warnings];
    const onEvent = (event: AppEvent): void => {
      if (event.type === 'warning') warnings.push(event.message);
      if (event.type === 'submitted' && event.warnings !== '') warnings.push(event.warnings);
    };
    const { status, message } = await applyPlan(client, plan, { detach: true, onEvent, signal: caller.signal });
    return { remark: status === 'stored' ? `${plan.remark} ${message}` : (plan.remark ?? message), warnings };
  } catch (cause) {
    if (cause instanceof SteppeError || !isRefused(cause)) throw cause;
    throw new SteppeError({ code: 'APP_REFUSED' }, errorMessage(cause), { cause });
  }
}

const isRefused = (error: unknown): boolean =>
  error instanceof UnexpectedResponse ? error.status < 500 : error instanceof Error && isRefused(error.cause);

const transportTo = (api: RelayedRequestHandler, { token, callerAddress, signal }: RevertCaller): Transport => ({
  send: async ({ method, path: url, body = '' }) => {
    const headers = { 'x-forwarded-for': callerAddress };
    const request = { id: randomUUID(), method, url, authToken: token?.reveal() ?? null, headers, hops: 0 };
    // A large reply holds its turn at the server until its request ends.
    const lifetime = new AbortScope({ signals: [signal] });
    try {
      const content = Readable.from(typeof body === 'string' || body instanceof Uint8Array ? Buffer.from(body) : body);
      const reply = await api.dispatch(request, { signal: lifetime.signal, body: content });
      const received = new Headers(reply.headers);
      return {
        status: reply.status,
        header: (name) => received.get(name),
        body: Readable.from(await buffer(reply.body)),
      };
    } finally {
      lifetime.abort();
    }
  },
  open: () => Promise.reject(new Error('A revert opens no WebSocket.')),
});
