import { createHmac } from 'node:crypto';
import { certificatesIn } from './bundle.js';

/**
 * Shows a node that CAs are those of its region, which alone has the digest of its secret. It covers the node's
 * certificate request, so it cannot be replayed.
 */
export const regionProof = (nodeDigest: string, request: string, cas: string): string =>
  createHmac('sha256', nodeDigest)
    .update(JSON.stringify(['steppe region proof', request, certificatesIn(cas).join('')]))
    .digest('hex');
