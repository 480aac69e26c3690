/** Checks a contribution on its way to the service that collects it. @returns what that service gets in its place */
export type ContributionGuard = (point: unknown, contribution: unknown) => unknown;

/** The token of a container's {@link ContributionGuard}, which `many` applies. Containers need not have one. */
export const CONTRIBUTION_GUARD: symbol = Symbol.for('@steppe/runtime/ContributionGuard');
