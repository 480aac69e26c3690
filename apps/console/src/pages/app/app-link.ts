import type { App } from '@steppe/api';

export const appLink = ({ Name, Namespace }: Pick<App, 'Name' | 'Namespace'>): string =>
  `/apps/${encodeURIComponent(Name)}@${encodeURIComponent(Namespace)}`;
