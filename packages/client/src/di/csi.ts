import { token } from '@steppe/runtime/di';
import type * as csi from '../volumes/csi-service.js';

/** Port: without it and {@link CsiLink}, the node has no CSI plugins or volumes. */
export type CsiService = csi.CsiService;
export const CsiService = token<CsiService>('@steppe/client/CsiService');

export type CsiLink = csi.CsiLink;
export const CsiLink = token<CsiLink>('@steppe/client/CsiLink');
