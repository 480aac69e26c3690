/** Its job holds a management token, so no policy reaches its secrets. Earlier versions, which lack that rule, refuse the name. */
export const BACKUPS_NAMESPACE = 'steppe.backups';
