import type { Session } from '../events.js';
import { findObstacle, findUndone } from '../plan/lost-race.js';
import { planAppChange } from '../plan/plan-change.js';
import type { FullPlan } from '../plan/plan.js';
import { changedError } from '../record/app-state.js';
import { readAppState } from '../record/read-app.js';

/**
 * Plans a deployment again for the app's current state, after another change has come first.
 * @returns `undefined` if the plan is not a deployment of a build
 * @throws APP_CHANGED if the deployment would undo the other change
 */
export async function planAgain(session: Session, plan: FullPlan): Promise<FullPlan | undefined> {
  const { app: before, action } = plan;
  if (action.type !== 'release' || action.build === undefined) return undefined;
  const now = await readAppState(session.client, before);
  const obstacle = findObstacle(before, now);
  if (obstacle !== undefined) throw changedError(now, obstacle);
  const build = await action.build.adaptTo(session, now);
  const next = planAppChange(now, { kind: 'code', build, newVolumes: action.allowsNewVolumes });
  const undone = findUndone(before, next);
  if (undone !== undefined) throw changedError(now, undone);
  return next;
}
