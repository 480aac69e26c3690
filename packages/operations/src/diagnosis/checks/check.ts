import { shellWord } from '@steppe/command-line';
import type { AgentFacts } from '../facts/agent-facts.js';
import type { Fact } from '../facts/fact.js';
import type { MachineFacts } from '../facts/machine-facts.js';
import type { RegionFacts } from '../facts/region-facts.js';
import type { Subject } from '../subject.js';

export interface Facts {
  readonly nowMs: number;
  readonly machine: MachineFacts;
  readonly region: RegionFacts;
}

/** `info` does not affect the exit code. */
export type Severity = 'critical' | 'warning' | 'info';

export interface Finding {
  readonly severity: Severity;
  readonly subject: Subject;
  /** The cause without quoted output. Notifications send it to other services. */
  readonly cause: string;
  /**
   * The cause with the output of a task, plugin or other program, which may contain secrets. Only the doctor prints
   * it.
   */
  readonly causeWithOutput?: string | undefined;
  readonly remedy: string;
  /** Distinguishes the problems of a check for programs. It is unset if the check's ID says enough. */
  readonly kind?: string | undefined;
  /** Tells apart the problems that its check can find with one subject at once, such as two disks. */
  readonly part?: string;
  /** These values replace placeholders such as `NODE_ID` in the remedy, unless the finding is grouped with others. */
  readonly values?: Readonly<Record<string, string>>;
}

/** Data that a check needed, and could not get. */
export interface Gap {
  /** It is unset if the check could not see anything. */
  readonly subject?: Subject | undefined;
  readonly reason: string;
}

export type Outcome = Finding | Gap;

/** An outcome together with the ID of its check. */
export type Checked<T extends Outcome> = T & { readonly check: string };

/** A pure function of the facts. It has passed if it returns nothing. */
export interface Check {
  /** The ID must stay stable, because people skip checks and route alerts by it. */
  readonly id: string;
  /** The check has one kind for each of its remedies, and each needs a test in test/src/remedies. */
  readonly kinds?: readonly string[];
  /** A check without this function always applies. */
  readonly applies?: (facts: Facts) => boolean;
  /** Whether its gaps are only notes, because it needs more rights than the manual asks for. */
  readonly isOptional?: boolean;
  readonly judge: (facts: Facts) => readonly Outcome[];
}

/** A finding whose remedy follows from its kind. */
export interface Diagnosis<Kind extends string> extends Omit<Finding, 'remedy'> {
  readonly kind: Kind;
}

/** Defines a check that can print only the remedies in a table, so that none of them goes untested. */
export const withRemedies = <Kind extends string>(
  id: string,
  remedies: Readonly<Record<Kind, string>>,
  judge: (facts: Facts) => readonly (Diagnosis<NoInfer<Kind>> | Gap)[],
): Check => ({
  id,
  kinds: Object.keys(remedies),
  judge: (facts) => judge(facts).map((each) => ('kind' in each ? { ...each, remedy: remedies[each.kind] } : each)),
});

/** Returns the causes of a finding whose explanation ends with the output of another program. */
export const quoting = (cause: string, output: string): Pick<Finding, 'cause' | 'causeWithOutput'> => ({
  cause,
  causeWithOutput: `${cause}: ${output}`,
});

/** Quotes the last argument of a command in a remedy, so that it is not taken for a flag. */
export const operand = (id: string): string => `${id.startsWith('-') ? '-- ' : ''}${shellWord(id)}`;

/** Judges a fact, or reports that it is missing. */
export const given = <T, const Found extends readonly object[]>(
  fact: Fact<T>,
  judge: (value: T) => Found,
  subject?: Subject,
): readonly (Found[number] | Gap)[] => ('value' in fact ? judge(fact.value) : [{ subject, reason: fact.missing }]);

/** Judges one fact of every agent that was asked, and reports the agents that could not even be listed. */
export function eachAgent<T, const Found extends readonly object[]>(
  region: RegionFacts,
  factOf: (agent: AgentFacts) => Fact<T>,
  judge: (value: T, agent: AgentFacts) => Found,
): readonly (Found[number] | Gap)[] {
  return [
    ...given(region.servers, () => []),
    ...given(region.nodes, () => []),
    ...region.agents.flatMap((agent) => given(factOf(agent), (value) => judge(value, agent), agent.subject)),
  ];
}

/** Like {@link eachAgent}, without the nodes. */
export function eachServer<T, const Found extends readonly object[]>(
  region: RegionFacts,
  factOf: (agent: AgentFacts) => Fact<T>,
  judge: (value: T, agent: AgentFacts) => Found,
): readonly (Found[number] | Gap)[] {
  return eachAgent({ ...region, nodes: { value: [] }, agents: region.agents.filter(isServer) }, factOf, judge);
}

export const isServer = ({ subject, settings }: AgentFacts): boolean =>
  'value' in settings ? settings.value.memberName !== '' : subject.kind === 'server';

export const settingsOf = ({ settings }: AgentFacts): AgentFacts['settings'] => settings;
export const diagnosticsOf = ({ diagnostics }: AgentFacts): AgentFacts['diagnostics'] => diagnostics;
