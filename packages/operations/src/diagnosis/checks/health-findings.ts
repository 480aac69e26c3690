import { shellWord } from '@steppe/command-line';
import type { CheckResult } from '../facts/agent-facts.js';
import { hasCode } from '../facts/health-codes.js';
import type { Subject } from '../subject.js';
import type { Finding } from './check.js';

const MONITOR_COMMAND = 'steppe monitor -tail=100 -follow=false';

const SLOW_DOWN =
  'Slow down or stop that caller. For a token, `steppe acl token info ACCESSOR` shows whose it is, and `steppe acl token delete ACCESSOR` ends its access.';

/** Returns the flag that makes `steppe monitor` read the log of an agent. The agent at the address needs none. */
export function agentFlag({ kind }: Subject, value: string): string {
  return kind === 'server' || kind === 'node' ? `-${kind}-id=${value}` : '';
}

/** Turns a failed health check of an agent into a finding. */
export function healthFinding(subject: Subject, result: CheckResult): Finding {
  const command = `${MONITOR_COMMAND} ${agentFlag(subject, 'AGENT')}`.trimEnd();
  return {
    severity: result.isFailed ? 'critical' : 'warning',
    subject,
    part: result.name,
    cause: result.message,
    remedy: hasCode(result, 'OVERLOADED')
      ? SLOW_DOWN
      : `Remove the cause. The agent's log has the details; read it on its machine, or with \`${command}\`.`,
    values: { AGENT: shellWord(subject.id ?? '') },
  };
}
