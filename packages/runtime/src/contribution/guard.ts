/** Checks contributions on their way to the service that collects them. @returns what that service gets in their place */
export type ContributionGuard = (point: unknown, contributions: readonly unknown[]) => readonly unknown[];

/** The token of a container's {@link ContributionGuard}, which `many` applies. Containers need not have one. */
export const CONTRIBUTION_GUARD: symbol = Symbol.for('@steppe/runtime/ContributionListGuard');
