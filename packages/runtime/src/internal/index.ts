/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { heapLimitBytes } from '../heap/heap-limit.js';
export { LiveHeap } from '../heap/live-heap.js';
export { holdYoungGeneration } from '../heap/young-generation.js';
export { createHttpHandler, HttpRefusal } from '../http/http-handler.js';
export type { HttpExchange, HttpHandler, HttpHandlerOptions } from '../http/http-handler.js';
export { Operations } from '../waiting/operations.js';
export { FairSemaphore } from '../waiting/fair-semaphore.js';
export { WakeableSleep } from '../waiting/wakeable-sleep.js';
export { REQUEST_SLICER, SharedSlicer, waitForMicrotasks } from '../clock/shared-slicer.js';
export type { SliceLane, SliceOptions } from '../clock/shared-slicer.js';
export { eachInSteps, filterInSteps, runSync, SharedSteps } from '../clock/steps.js';
export type { Steps } from '../clock/steps.js';
export { describeOffset, isSkewed, majorityClock, offsetBetween, offsetOfReply } from '../clock/clock-offset.js';
export type { ClockOffset } from '../clock/clock-offset.js';
export { CLOCK_DOUBT_MS, ClockWatch, isAhead, onClockJump } from '../clock/clock-watch.js';
export { isSettingBeat, setBeat, EARLY_MS, onBeat, untilBeatMs } from '../clock/beat.js';
export { LoopLag } from '../clock/loop-lag.js';
export { explainStalls, stallCause } from '../clock/recent-stall.js';
export type { RecentStall } from '../clock/recent-stall.js';
export { SkewWarning } from '../clock/skew-warning.js';
export { ListeningTime } from '../clock/listening-time.js';
export { ListeningTimers } from '../clock/listening-timers.js';
export { peerTimers } from '../clock/peer-timers.js';
export { taskProcessTitle } from '../program/process-title.js';
export { withoutServiceVariables } from '../program/service-variables.js';
export { titledShell, titledShellPrefix } from '../program/titled-shell.js';
export { REDACTION_MARK, redactValues } from '../redaction/redact-values.js';
export { abortable, AbortScope, onAbort, raceDeadline, withDeadline, withSignals } from '../waiting/abort-scope.js';
export type { Deadline } from '../waiting/abort-scope.js';
export { backoffMs } from '../waiting/backoff.js';
export { retry } from '../waiting/retry.js';
export { CoalescingRunner } from '../waiting/coalescing-runner.js';
export { mapLimit } from '../waiting/map-limit.js';
export { SerialQueue } from '../waiting/serial-queue.js';
export { TokenBucket } from '../waiting/token-bucket.js';
export type { Rate } from '../waiting/token-bucket.js';
export { FaultsImpl } from '../logger/faults.js';
export { rateLimitedLogger } from '../logger/rate-limited-logger.js';
export { findExposure, isRootOwner, type Exposure } from '../files/exposure.js';
export { findForeignOwner, userDirectory, type Environment } from '../files/user-directories.js';
export { createFileSync, replaceFile, replaceFileSync } from '../files/replace-file.js';
export {
  makeDirectoryDurably,
  makeDirectoryDurablySync,
  renameDurably,
  renameDurablySync,
  syncDirectory,
  syncDirectorySync,
} from '../files/sync-directory.js';
export { shellQuote } from '../program/shell-quote.js';
export { FairQuota } from '../waiting/fair-quota.js';
export type { QuotaLimits, QuotaShare } from '../waiting/fair-quota.js';
export { closeInheritableDescriptors } from '../program/inheritable-descriptors.js';
export { spawnHelper } from '../program/spawn-helper.js';
export { captureProgram, type Captured, type CaptureOptions } from '../program/capture-program.js';
export { NodeProgram } from '../program/node-program.js';
export { killGroup, runProgramSync, startProgram } from '../program/start-program.js';
export { readAwsCredentials, type AwsCredentials } from '../files/aws-credentials.js';
export { CONTRIBUTION_GUARD, type ContributionGuard } from '../contribution/guard.js';
export { verifyDigest } from '../streams/verify-digest.js';
export { ChunkReader } from '../streams/chunk-reader.js';
export { reclaimBuffers } from '../heap/reclaim-buffers.js';
export { escapeMount, mountOf, parseMountInfo, parseMounts, type Mount, type MountInfo } from '../files/mount-table.js';
export { findRemoteMount, listRemoteMounts, noteMounts } from '../files/remote-mounts.js';
export { askMount, listStuckMounts, requireMounts, requireMountsBelow } from '../files/mount-calls.js';
export type { FileSystemFigures } from '../files/mount-calls.js';
export { abandonLookups, lookUpHost, sharedLookup } from '../net/host-lookup.js';
export { isLocalPeer } from '../net/local-peer.js';
export { Duty } from '../lifecycle/duty.js';
export { ProgressProbe } from '../lifecycle/progress-probe.js';
export { DutyService } from '../lifecycle/duty-service.js';
export { jsonLine, jsonLines } from '../program/json-lines.js';
export { makePrivateFolder, SocketFolder } from '../program/private-folder.js';
export { isAlive, isSameProcess, PROCESSES, processId, statOf } from '../program/process-id.js';
export { BackgroundWork } from '../lifecycle/background-work.js';
export type { WorkKind } from '../lifecycle/background-work.js';
export { CallStack } from '../lifecycle/call-stack.js';
export type { StackCall } from '../lifecycle/call-stack.js';
export { displayPath } from '../tar/archive-entry.js';
export type {
  ArchiveEntry,
  BytePath,
  EntryAttributes,
  FileEntry,
  LinkEntry,
  Piece,
  TarAttributes,
  TarEntry,
} from '../tar/archive-entry.js';
export { readTarEntries } from '../tar/tar-entries.js';
export { encodeTarHeader, TAR_END, tarPadding } from '../tar/encode-tar.js';
export { LineSplitter } from '../streams/line-splitter.js';
