import { describeOffset, isSkewed, majorityClock, type ClockOffset } from '@steppe/runtime/internal';
import { valueOf } from '../facts/fact.js';
import type { RegionFacts } from '../facts/region-facts.js';
import type { Subject } from '../subject.js';
import { isServer, type Finding } from './check.js';

export const SYNCHRONIZE =
  'Synchronize the clock with NTP: run `timedatectl set-ntp true` on that machine, or install chrony.';
export const MAJORITY = 'the majority of the servers';
/** An offset is critical once it reaches the default minimum lifetime of an ACL token. */
const CRITICAL_MS = 60_000;

/** The clock of the majority of the alive servers, against this machine's. It needs no leader. */
export function regionClock({ servers, agents }: RegionFacts): ClockOffset | undefined {
  const alive = valueOf(servers)?.filter(({ Status }) => Status === 'alive');
  const clocks = agents.filter(isServer).flatMap(({ diagnostics }) => valueOf(diagnostics)?.clock ?? []);
  return alive && majorityClock(clocks, alive.length);
}

export function clockFindings(subject: Subject, offset: ClockOffset, reference: string): readonly Finding[] {
  if (!isSkewed(offset)) return [];
  const severity = Math.abs(offset.offsetMs) < CRITICAL_MS ? 'warning' : 'critical';
  return [{ severity, subject, cause: `Its clock is ${describeOffset(offset)} ${reference}`, remedy: SYNCHRONIZE }];
}
