import type { AclRule } from '@steppe/http';
import { namespacePermission, plainPermission, withFilters } from '@steppe/http/internal';

export const READ_JOBS = namespacePermission('namespace', 'read-job');
export const LIST_JOBS = namespacePermission('namespace', 'list-jobs');
export const READ_NODES = plainPermission('NodeRead');
export const READ_PLUGINS = plainPermission('PluginRead');
export const MANAGE = plainPermission('Mgmt');

/** The rule of a route whose reply has the causes of placement failures, which can name nodes and other jobs. */
export const withCauseFilters = (rule: AclRule): AclRule =>
  withFilters(
    rule,
    READ_NODES,
    READ_JOBS.labeled((check) => `${check} for the causes of placement failures`),
  );

export const VOLUME_NODES = READ_NODES.labeled((check) => `${check} for the node of an absent volume`);
