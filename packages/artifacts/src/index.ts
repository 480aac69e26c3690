/**
 * Downloads the artifacts of tasks: files, archives and repositories.
 * @packageDocumentation
 */
export { ArtifactsHook } from './hook/artifacts-hook.js';
export { Downloads } from './download/downloads.js';
export { DownloadProgram } from './download/download-program.js';
export type { DownloadProgramDeps } from './download/download-program.js';
export type { DownloadSettings } from './download/download-settings.js';
export type { DownloadLimits, DownloadRequest } from './download/download-request.js';
