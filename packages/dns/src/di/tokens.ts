import { token } from '@steppe/runtime/di';
import type { ServiceSource } from '../catalog/service-source.js';

/** Loads the source that reads the state. Only servers bind it. */
export type LoadStateSource = () => Promise<ServiceSource>;
export const LoadStateSource = token<LoadStateSource>('@steppe/dns/LoadStateSource');
