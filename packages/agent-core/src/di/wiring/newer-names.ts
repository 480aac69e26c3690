/**
 * Built-in names that an extension could have before them, by contribution point. Such an extension keeps its name. A new
 * built-in has the reserved prefix instead of a place here, unless Nomad dictates its name.
 */
export const NEWER_NAMES: Readonly<Record<string, readonly string[]>> = {
  AllocationHook: ['csi_hook', 'csi_plugin_supervisor', 'task-logs'],
  Fingerprinter: ['artifact', 'cni'],
  HealthCheck: ['client-faults', 'eval-broker', 'heartbeat', 'schedulers', 'server-faults'],
  SearchContext: ['plugins', 'volumes'],
  StatsSection: ['orphaned'],
  TaskDriver: ['java'],
};

/** Newer built-in routes, with the first of their methods. */
export const NEWER_ROUTES: ReadonlySet<string> = new Set([
  'GET /v1/client/allocation/:id/port/:label',
  'GET /v1/client/allocation/:id/profile',
  'GET /v1/event/recent',
  'GET /v1/join/status/:id',
  'PUT /v1/node/:id/evict',
  'PUT /v1/operator/backup/keys',
  'PUT /v1/operator/backup/verified',
  'GET /v1/operator/ca/rotation',
  'PUT /v1/operator/ca/rotation',
  'GET /v1/plugin/csi/:id+',
  'DELETE /v1/upload/:digest',
  'GET /v1/upload/:digest',
  'PUT /v1/upload/:digest',
  'PUT /v1/upload/:digest/renew',
  'GET /v1/uploads',
  'DELETE /v1/volume/csi/:id+',
  'PUT /v1/volume/csi/:id+/create',
  'DELETE /v1/volume/csi/:id+/delete',
  'DELETE /v1/volume/csi/:id+/detach',
  'DELETE /v1/volume/host/*',
  'GET /v1/volume/host/*',
  'PUT /v1/volume/host/create/*',
  'PUT /v1/volume/host/register/*',
  'PUT /v1/volumes',
  'GET /v1/volumes/external',
  'DELETE /v1/volumes/snapshot',
  'GET /v1/volumes/snapshot',
  'PUT /v1/volumes/snapshot',
]);
