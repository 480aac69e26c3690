import { ACL_GROUP } from './acl/commands.js';
import { AGENT_GROUP } from './agent/commands.js';
import { ALLOC_GROUP } from './alloc/commands.js';
import { AUDIT_GROUP } from './audit/commands.js';
import { BACKUPS_GROUP } from './backups/commands.js';
import { DEPLOY_GROUP } from './deploy/commands.js';
import { DEPLOYMENT_GROUP } from './deployment/commands.js';
import { DOCTOR_GROUP } from './doctor/commands.js';
import { EVAL_GROUP } from './eval/commands.js';
import { EXTENSION_GROUP } from './extension/commands.js';
import { FMT_GROUP } from './fmt/commands.js';
import { GOSSIP_GROUP } from './gossip/commands.js';
import { IMPORT_GROUP } from './import/commands.js';
import { JOB_GROUP } from './job/commands.js';
import { JOIN_TOKEN_GROUP } from './join-token/commands.js';
import { LOGIN_GROUP } from './login/commands.js';
import { MACHINE_GROUP } from './machine/commands.js';
import { MONITOR_GROUP } from './monitor/commands.js';
import { NAMESPACE_GROUP } from './namespace/commands.js';
import { NODE_GROUP } from './node/commands.js';
import { NODE_POOL_GROUP } from './node-pool/commands.js';
import { NOTIFICATIONS_GROUP } from './notifications/commands.js';
import { OPERATOR_GROUP } from './operator/commands.js';
import { PLUGIN_GROUP } from './plugin/commands.js';
import { PROFILE_GROUP } from './profile/commands.js';
import { SCALING_GROUP } from './scaling/commands.js';
import { SERVER_GROUP } from './server/commands.js';
import { SERVICE_GROUP } from './service/commands.js';
import { SETUP_GROUP } from './setup/commands.js';
import type { CommandEntry, CommandGroup } from './shared/command-group.js';
import type { ObjectKind } from './shared/object-kind.js';
import { statusGroup } from './status/commands.js';
import { SYSTEM_GROUP } from './system/commands.js';
import { TLS_GROUP } from './tls/commands.js';
import { VARIABLE_GROUP } from './variable/commands.js';
import { VOLUME_GROUP } from './volume/commands.js';

/** If objects of several kinds have the same name, `steppe status` shows the one whose group comes first. */
const GROUPS: readonly CommandGroup[] = [
  JOB_GROUP,
  ALLOC_GROUP,
  EVAL_GROUP,
  DEPLOYMENT_GROUP,
  NODE_GROUP,
  NAMESPACE_GROUP,
  NODE_POOL_GROUP,
  ACL_GROUP,
  AGENT_GROUP,
  AUDIT_GROUP,
  BACKUPS_GROUP,
  DEPLOY_GROUP,
  DOCTOR_GROUP,
  EXTENSION_GROUP,
  FMT_GROUP,
  GOSSIP_GROUP,
  IMPORT_GROUP,
  JOIN_TOKEN_GROUP,
  LOGIN_GROUP,
  MACHINE_GROUP,
  MONITOR_GROUP,
  NOTIFICATIONS_GROUP,
  OPERATOR_GROUP,
  PLUGIN_GROUP,
  PROFILE_GROUP,
  SCALING_GROUP,
  SERVER_GROUP,
  SERVICE_GROUP,
  SETUP_GROUP,
  SYSTEM_GROUP,
  TLS_GROUP,
  VARIABLE_GROUP,
  VOLUME_GROUP,
];

export const OBJECT_KINDS: readonly ObjectKind[] = GROUPS.flatMap(({ kinds = [] }) => kinds);

export const COMMANDS: readonly CommandEntry[] = [...GROUPS, statusGroup(OBJECT_KINDS)].flatMap(
  ({ commands }) => commands,
);

/** Synopses of parent commands, such as `acl token`. */
export const PARENT_SYNOPSES: ReadonlyMap<string, string> = new Map(
  GROUPS.flatMap(({ synopses = {} }) => Object.entries(synopses)),
);
