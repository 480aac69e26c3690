/** The internals that the command line and `@steppe/apps` bundle. This is not a public API. @packageDocumentation */
export { execIn } from '../cluster/exec-in.js';
export { untilReady } from '../cluster/host-volumes.js';
export { keepWatching, watchUntil } from '../cluster/keep-watching.js';
export { placementFailures, placementReasons } from '../cluster/placement-failure.js';
export type { PlacementFailures } from '../cluster/placement-failure.js';
export { readArchive } from '../downloads/archive-files.js';
export { downloadCache, storeInCache } from '../downloads/download.js';
export { fetchNodeArchive, resolveNodeVersion } from '../downloads/node-archive.js';
export { packageFetcher } from '../downloads/package-archive.js';
export type { FetchPackage } from '../downloads/package-archive.js';
export { ancestorsOf, decodeManifest, findPackageManager, isWorkspaceRoot, readPackage } from '../manifest.js';
export type { Package } from '../manifest.js';
export { messagesTo } from '../progress.js';
export type { Progress } from '../progress.js';
export {
  isPrivateName,
  isWithin,
  linkText,
  listTree,
  readEntry,
  refuseOutsideLinks,
  relativeName,
} from '../uploads/file-tree.js';
export type { FileTree, Listing, TreeEntry } from '../uploads/file-tree.js';
export { holdsCredentials } from '../uploads/find-credentials.js';
export { forgetDigests, hashUnchangedTree } from '../uploads/known-digests.js';
export { listingText } from '../uploads/listing-text.js';
export { sendUploads } from '../uploads/send-uploads.js';
export { hashFile, hashTree, uploadSource } from '../uploads/upload.js';
export type { Upload } from '../uploads/upload.js';
