import { token } from '@steppe/runtime/di';
import type * as core from '../servers/ingress-link.js';

export type IngressLink = core.IngressLink;
export const IngressLink = token<IngressLink>('@steppe/client/IngressLink');
