import { fillResources } from './fill-resources.js';
import { blockIn, merged, numberIn, textIn, withBlock, withEach, type DocumentBlock } from './job-document.js';

/** Thresholds of a check that are never negative. */
const THRESHOLDS = ['SuccessBeforePassing', 'FailuresBeforeCritical', 'FailuresBeforeWarning'];

/** Defaults of a service that are not in its schema. @param name - default name */
export function fillService(given: DocumentBlock, name: string): DocumentBlock {
  const service = {
    ...given,
    Name: textIn(given, 'Name') || name,
    OnUpdate: textIn(given, 'OnUpdate') || 'require_healthy',
  };
  const weighted = withBlock(service, 'Weights', (weights) => ({
    Passing: Math.max(numberIn(weights, 'Passing'), 1),
    Warning: Math.max(numberIn(weights, 'Warning'), 1),
  }));
  const connected = withBlock(weighted, 'Connect', (connect) => withBlock(connect, 'SidecarTask', fillSidecarTask));
  return withEach(connected, 'Checks', (check) => fillCheck(check, service));
}

const fillSidecarTask = (task: DocumentBlock): DocumentBlock => ({
  ...task,
  Resources: fillResources(blockIn(task, 'Resources')),
  LogConfig: task['LogConfig'] ?? {},
});

function fillCheck(check: DocumentBlock, service: DocumentBlock): DocumentBlock {
  const thresholds = THRESHOLDS.map((each) => [each, Math.max(numberIn(check, each), 0)] as const);
  return {
    ...check,
    ...Object.fromEntries(thresholds),
    OnUpdate: textIn(check, 'OnUpdate') || textIn(service, 'OnUpdate'),
    CheckRestart: checkRestart(blockIn(service, 'CheckRestart'), blockIn(check, 'CheckRestart')),
  };
}

/**
 * Combines a service's settings for its checks with the check's own, which take precedence. Zero and `false` count as
 * not given.
 */
function checkRestart(ofService: DocumentBlock | undefined, own: DocumentBlock | undefined): DocumentBlock | null {
  if (ofService === undefined || own === undefined) return own ?? ofService ?? null;
  const limit = numberIn(own, 'Limit');
  return merged(ofService, { ...own, Limit: limit > 0 ? limit : null, IgnoreWarnings: own['IgnoreWarnings'] || null });
}
