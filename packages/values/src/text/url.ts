/** Whether a path is really a URL, with or without a getter prefix, as in `git::https://…`. */
export const isUrl = (path: string): boolean => /^(\w+::)?[a-z][a-z0-9+.-]*:\/\//i.test(path);

/** Error text for a URL in place of a file. */
export const URL_NOT_READ = 'this is a URL, but only files can be read: download it first';
