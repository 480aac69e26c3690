/**
 * Shared test utilities: virtual time, reproducible random numbers, a recording logger. Only imported by tests.
 * @packageDocumentation
 */
export { RecordingLogger, SeededRandom, SimClock } from '@steppe/runtime/simulation';
export type { RecordedLine } from '@steppe/runtime/simulation';
export { inBoundedTime, inLinearTime } from './cost/cost-bounds.js';
export { eventually } from './eventually.js';
export { FakeCloud, type CloudCall } from './fake-cloud.js';
export { FakeConsul } from './fake-consul.js';
export type { ConsulRequest } from './fake-consul.js';
export { ConsulServer, hasConsul } from './consul-server.js';
export { ContainerEngine } from './container-engine.js';
export { ImageRegistry } from './image-registry.js';
export { Program } from './program.js';
export type { ProgramOptions } from './program.js';
export { programOnPath } from './program-on-path.js';
export { skipUnless } from './skip-unless.js';
export { createTempDirectory, removeDirectory } from './temp-directory.js';
export { writeFiles } from './write-files.js';
export { importWithMocks } from './import-with-mocks.js';
export { MockServer } from './mock-server.js';
export type { MockServerOptions } from './mock-server.js';
export { groupSpec, jobSpec, taskSpec } from './job-spec.js';
export { freePort } from './free-port.js';
export { closedPort } from './closed-port.js';
export { ownLoopbackHost, ownLoopbackNetwork } from './loopback-host.js';
export { GOSSIP_PORT, hasSerf, SerfAgent } from './serf-agent.js';
export type { SerfMember } from './serf-agent.js';
export { hasVault, VaultServer } from './vault-server.js';
export { addWorkloadRole, trustWorkloads } from './vault-workloads.js';
export { hasRestic, hasSeaweedFs, S3Server } from './s3-server.js';
export { ServiceLoad } from './service-load.js';
export { TcpProxy } from './tcp-proxy.js';
export type { NetworkFault, TcpEndpoint } from './tcp-proxy.js';
export { isLinearizable } from './linearizability/check-register.js';
export type { RegisterAction, RegisterOperation } from './linearizability/check-register.js';
export { RegisterHistory } from './linearizability/register-history.js';
export type { FailedOutcome } from './linearizability/register-history.js';
export { StallingClock } from './stalling-clock.js';
export { OidcProvider } from './oidc-provider.js';
export type { OidcInterceptor, OidcProviderOptions } from './oidc-provider.js';
export type { OidcCallback } from './oidc-browser.js';
export { detachKeyPair } from './key-pair.js';
export { killProcessesIn, killProcessTrees, listProcesses, signalAll } from './processes.js';
export { deferCleanup } from './cleanup.js';
export { readTextArchives } from './text-archive.js';
export { serveNodeMirror, writeNodeMirror } from './node-mirror.js';
export { PackageRegistry } from './package-registry.js';
