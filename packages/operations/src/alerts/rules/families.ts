/** The family of the checks that judge the health of a job. */
export const JOB_FAMILY = 'job';
/** The family of the checks that find a lost node. */
export const NODE_FAMILY = 'node';
/** The family of the checks that find a monitoring outage. */
export const OUTAGE_FAMILY = 'sight';

const FAMILIES: ReadonlyMap<string, string> = new Map([
  ['jobs.volumes', JOB_FAMILY],
  ['jobs.failing', JOB_FAMILY],
  ['jobs.blocked', JOB_FAMILY],
  ['jobs.degraded', JOB_FAMILY],
  ['jobs.deploying', JOB_FAMILY],
  ['jobs.app-status', JOB_FAMILY],
  ['nodes.unheard', NODE_FAMILY],
  ['nodes.down', NODE_FAMILY],
  ['region.connection', OUTAGE_FAMILY],
  ['region.leader', OUTAGE_FAMILY],
]);

/**
 * One problem can move between the checks of a family, as when a degraded job starts failing, and remains one alert.
 * The name of a family is part of the stored fingerprints of its alerts, so it must not change.
 */
export const familyOf = (check: string): string => FAMILIES.get(check) ?? check;
