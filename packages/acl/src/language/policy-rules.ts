import type { Position } from '@steppe/hcl/browser/internal';

/** Common to all rules: the position in the text. */
export interface Rule {
  readonly at: Position;
}

/** A rule with only a policy word (`agent`, `node`, `quota`, `plugin`). */
export interface LevelRule extends Rule {
  readonly policy: string;
}

/** A rule with a policy word and a list of capabilities (`operator`, `sentinel`). */
export interface CapabilityRule extends LevelRule {
  /** Includes expanded shorthands and implied capabilities; `undefined` if the rule specifies none. */
  readonly capabilities: readonly string[] | undefined;
}

/** A rule for the name in its label (`node_pool`, `host_volume`); a label with a `*` is a pattern. */
export interface LabelledRule extends CapabilityRule {
  readonly name: string;
}

export interface VariablePathRule extends Rule {
  /** A `*` makes it a pattern. */
  readonly path: string;
  readonly capabilities: readonly string[] | undefined;
}

export interface NamespaceRule extends LabelledRule {
  readonly variables: readonly VariablePathRule[] | undefined;
}

/** The valid rules of one policy with every shorthand expanded. Immutable. */
export interface PolicyRules {
  readonly namespaces: readonly NamespaceRule[];
  readonly nodePools: readonly LabelledRule[];
  readonly hostVolumes: readonly LabelledRule[];
  readonly agent: LevelRule | undefined;
  readonly node: LevelRule | undefined;
  readonly operator: CapabilityRule | undefined;
  readonly sentinel: CapabilityRule | undefined;
  readonly quota: LevelRule | undefined;
  readonly plugin: LevelRule | undefined;
  /** The text that the rules were parsed from. */
  readonly raw: string;
}
