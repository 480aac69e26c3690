import { formatSpan } from '@steppe/command-line/internal';
import type { Expiring } from '../facts/tls-files.js';
import type { Subject } from '../subject.js';
import type { Finding } from './check.js';

const DAY_MS = 86_400_000;
const WARNING_MS = 30 * DAY_MS;
const CRITICAL_MS = 7 * DAY_MS;
/** A renewal is overdue when only this fraction of the lifetime is left. It is due when half is left. */
const OVERDUE_SHARE = 1 / 4;

const REMEDIES = {
  certificate:
    'Create a new one with `steppe tls cert create`, replace the certificate and its key, and reload the agent with SIGHUP.',
  CA: 'Run `steppe tls ca rotate`. With hand-made certificates, create a new CA with `steppe tls ca create`, add it to ca_file on all agents, and then replace their certificates.',
  earlyCa:
    'Wait until it is valid, or replace it and all certificates with `steppe tls ca create` and `steppe tls cert create`.',
  renewal:
    'Its renewal is overdue. Run `steppe tls cert renew` with the -node-id or -server-id of that agent: it says what fails.',
  restart:
    'Restart the agent, which then renews it. If that fails, run `steppe join` on its machine again, with a new token.',
};

export const expiryFindings = (subject: Subject, certificate: Expiring, nowMs: number): readonly Finding[] =>
  judgeExpiry(subject, certificate, nowMs).map((finding) => ({ ...finding, part: certificate.kind }));

function judgeExpiry(subject: Subject, certificate: Expiring, nowMs: number): readonly Finding[] {
  const { kind, file, startsMs, expiresMs, renewsItself } = certificate;
  const leftMs = expiresMs - nowMs;
  const named = `The ${kind} in ${file}`;
  if (leftMs <= 0) {
    const remedy = REMEDIES[renewsItself ? 'restart' : kind];
    return [{ severity: 'critical', subject, cause: `${named} expired at ${timeOf(expiresMs)}`, remedy }];
  }
  if (startsMs !== undefined && startsMs > nowMs) {
    const cause = `${named} is not valid before ${timeOf(startsMs)}, and this machine's time is ${timeOf(nowMs)}`;
    const replacement = kind === 'CA' ? REMEDIES.earlyCa : REMEDIES[renewsItself ? 'restart' : kind];
    const remedy = `If that time is wrong, correct it. Otherwise a clock that was ahead has issued the ${kind}. ${replacement}`;
    return [{ severity: 'critical', subject, cause, remedy }];
  }
  const cause = `${named} expires in ${formatSpan(leftMs)}, at ${timeOf(expiresMs)}`;
  if (renewsItself) {
    // A short lifetime is normal for such a certificate. A remote agent reports an overdue renewal in its own health.
    const isOverdue = startsMs !== undefined && leftMs < OVERDUE_SHARE * (expiresMs - startsMs);
    return isOverdue ? [{ severity: 'warning', subject, cause, remedy: REMEDIES.renewal }] : [];
  }
  if (leftMs >= WARNING_MS) return [];
  return [{ severity: leftMs < CRITICAL_MS ? 'critical' : 'warning', subject, cause, remedy: REMEDIES[kind] }];
}

const timeOf = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '');
