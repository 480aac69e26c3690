/** Whether an argument is a file name and not the name of an object, which contains neither dots nor slashes. */
export const looksLikeFile = (text: string): boolean => /[./\\]/.test(text);
