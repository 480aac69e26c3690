export const LIST = 'list-scaling-policies';
export const READ = 'read-scaling-policy';
/** Nomad accepts these two together instead of the capability for scaling policies. */
export const FALLBACK = ['list-jobs', 'read-job'];
