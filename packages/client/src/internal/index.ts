/**
 * Shared with Steppe's other packages and the fleet simulator. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { isPrivateDirReserved, reservePrivateDir } from '../alloc-fs/private-dir.js';
export { ifPresent } from '../alloc-fs/directory.js';
export { repairContents, repairEntry } from '../alloc-fs/move-tree.js';
export { placementsDirectory, PRIVATE_DIR, privateDirectory, SHARED_DIR } from '../alloc-fs/records.js';
export { AllocReporter } from '../alloc/alloc-reporter.js';
export { ServerFinder } from '../di/server-finder.js';
export { JavaOptions } from '../di/java-options.js';
export { JavaDriver } from '../drivers/java/java-driver.js';
export { javaOptions } from '../drivers/java/java-options.js';
export { nodeDriverOptions } from '../drivers/node/node-options.js';
export { findLogNumbers, isCrowded } from '../files/log-numbers.js';
export { removePath } from '../alloc-fs/remove-tree.js';
export { RegionGuard } from '../region/region-guard.js';
export { noRegionStore } from '../region/region-record.js';
export { NodeStorage } from '../runtime/node-storage.js';
export type { NodeSessionDeps } from '../runtime/node-session.js';
export { NodeSession } from '../runtime/node-session.js';
export { createServerParts } from '../runtime/parts/server-parts.js';
export { HostVolumeManager } from '../volumes/host-volume-manager.js';
export { readMountpoints, uninstallNode } from '../uninstall/uninstall-node.js';
export { UsageSampler } from '../usage/usage-sampler.js';
export { TaskNameServer } from '../di/task-name-server.js';
export { DnsGateway } from '../networks/dns-gateway.js';
export { DEFAULT_PIDS_LIMIT } from '../cgroups/pids-limits.js';
export { findContainerPidsCgroup, watchRefusedForks } from '../cgroups/refused-forks.js';
export { UploadLink } from '../di/upload-link.js';
export { CsiLink, CsiService } from '../di/csi.js';
export type { CsiHost } from '../volumes/csi-service.js';
export { propagationOf } from '../volumes/volume-mounts.js';
export { keepUnreadable, readRecordFile } from '../host/record-file.js';
export { IsolationProbe } from '../di/isolation-probe.js';
export { findGapsOf, gapsOf, registerGaps, type IsolationGap } from '../isolation/isolation-gap.js';
export { findSecretsOnDisk, listAllocRoots } from '../isolation/secrets-gaps.js';
export { AddressWatch } from '../networks/private/address-watch.js';
export { machineAddress } from '../networks/private/machine-address.js';
export { PortFilter } from '../networks/private/port-filter.js';
