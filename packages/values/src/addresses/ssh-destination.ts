const MAX_LENGTH = 400;

/** Whether `ssh` can only read a text as a destination: it is no option, and has nothing that a shell would run. */
export const isSshDestination = (text: string): boolean =>
  text.length <= MAX_LENGTH && /^[\w[][\w.@:/%[\]-]*$/.test(text) && !/(?:@|\/\/)-/.test(text);
