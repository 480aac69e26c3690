import { AGENT_CHECKS } from './agent-checks.js';
import { APP_CHECK } from './app-check.js';
import { BACKUP_CHECK } from './backup-check.js';
import type { Check } from './check.js';
import { CRASH_CHECK } from './crash-check.js';
import { CSI_CHECKS } from './csi-checks.js';
import { DOMAIN_CHECK } from './domain-check.js';
import { EXPOSURE_CHECKS } from './exposure-checks.js';
import { EXTENSION_CHECKS } from './extension-checks.js';
import { ISOLATION_CHECK } from './isolation-check.js';
import { JOB_CHECKS } from './job-checks.js';
import { MACHINE_CHECKS } from './machine-checks.js';
import { NODE_CHECKS } from './node-checks.js';
import { REGION_CHECKS } from './region-checks.js';
import { REQUEST_CHECK } from './request-check.js';
import { SECURITY_CHECKS } from './security-checks.js';
import { SERVER_CHECKS } from './server-checks.js';
import { TRAEFIK_CHECK } from './traefik-check.js';
import { UNHEARD_CHECK } from './unheard-check.js';
import { VAULT_CHECK } from './vault-check.js';
import { VOLUME_CHECK } from './volume-check.js';

/** Causes come before their effects, in the report too. Each check has a row in docs/operating/doctor.md. */
export const CHECKS: readonly Check[] = [
  ...MACHINE_CHECKS,
  ...REGION_CHECKS,
  ...SERVER_CHECKS,
  ...EXTENSION_CHECKS,
  ...AGENT_CHECKS,
  ...SECURITY_CHECKS,
  ISOLATION_CHECK,
  ...EXPOSURE_CHECKS,
  UNHEARD_CHECK,
  ...NODE_CHECKS,
  VAULT_CHECK,
  ...CSI_CHECKS,
  VOLUME_CHECK,
  ...JOB_CHECKS,
  CRASH_CHECK,
  REQUEST_CHECK,
  APP_CHECK,
  BACKUP_CHECK,
  DOMAIN_CHECK,
  TRAEFIK_CHECK,
];
