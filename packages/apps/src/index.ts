/**
 * Deploys Node.js projects as apps, and changes them: read the app, plan a change, and apply the plan.
 * @packageDocumentation
 */
export { applyPlan } from './apply/apply-plan.js';
export type { ApplyOptions } from './apply/apply-plan.js';
export type { Outcome } from './apply/outcome.js';
export type { AppEvent } from './events.js';
export { buildApp, planChange, readApp } from './library.js';
export type { AppSnapshot, Build, BuildOptions, Change } from './library.js';
export type { Plan } from './plan/plan.js';
