/**
 * The stages of a rotation, in order. `trust`: agents accept both CAs. `issue`: certificates come from the new CA.
 * `retire`: agents accept only the new CA. `done`: the servers have forgotten the rotation.
 */
export const STAGES = ['trust', 'issue', 'retire', 'done'] as const;
export type Stage = (typeof STAGES)[number];

export const compareStages = (a: Stage, b: Stage): number => STAGES.indexOf(a) - STAGES.indexOf(b);
