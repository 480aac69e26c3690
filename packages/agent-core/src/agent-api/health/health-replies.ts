import { VERSION_HEADER } from '@steppe/domain/internal';
import { json, plainText, type Reply } from '@steppe/http';
import { JsonSnapshot } from '@steppe/values';
import type { HealthResult } from '../../health/health-check.js';
import type { HealthReport } from '../../health/health-monitor.js';
import { BUILD } from '../../identity/build.js';
import type { Role } from './contract.js';

/** The reply names the version for the commands on the agent's machine, which have no token. */
const WITH_VERSION = { [VERSION_HEADER]: BUILD.steppeVersion };

/** Creates replies. The latest is reused while the report stays the same. */
export class HealthReplies {
  #last: { readonly report: Record<Role, HealthResult | undefined>; readonly reply: Reply } | undefined;

  of(report: HealthReport): Reply {
    const last = this.#last;
    if (last !== undefined && isSame(last.report.client, report.client) && isSame(last.report.server, report.server)) {
      return last.reply;
    }
    const reply = replyTo(report);
    // A check may change the object that it has returned.
    this.#last = {
      report: { client: report.client && { ...report.client }, server: report.server && { ...report.server } },
      reply,
    };
    return reply;
  }
}

const isSame = (a: HealthResult | undefined, b: HealthResult | undefined): boolean =>
  a?.ok === b?.ok && a?.message === b?.message && a?.code === b?.code;

function replyTo(report: HealthReport): Reply {
  const parts = (['client', 'server'] as const).flatMap((role) => {
    const health = report[role];
    return health === undefined ? [] : [{ role, health }];
  });
  if (parts.every(({ health }) => health.ok)) return json(new JsonSnapshot(report), WITH_VERSION);
  // Nomad: the reply to an unhealthy check is a 500 of type text, with a JSON body in fixed key order.
  const body = parts.map(
    ({ role, health: { ok, message, code } }) => `"${role}":${JSON.stringify({ ok, message, code })}`,
  );
  const reply = plainText(500, `{${body.join(',')}}`);
  return { ...reply, headers: { ...reply.headers, ...WITH_VERSION } };
}
