/** The capability that allows each write alone. */
const WRITE_CAPABILITIES = {
  promote: 'promote-deployment',
  pause: 'pause-deployment',
  fail: 'fail-deployment',
  'allocation-health': 'set-alloc-health-deployment',
  unblock: 'unblock-deployment',
} as const;

/** A write of a deployment, as its path names it. */
export type DeploymentAction = keyof typeof WRITE_CAPABILITIES;

/** The caller needs one of these in the namespace of the deployment. */
export const capabilitiesFor = (action: DeploymentAction): readonly string[] => [
  'submit-job',
  WRITE_CAPABILITIES[action],
];
