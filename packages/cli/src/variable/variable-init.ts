import { exampleCommand } from '../shared/example-file.js';

const HCL = `# Where "steppe var put @FILE" writes the variable; a path before the file takes precedence.
# path = "path/to/variable"

# By default, that of the request.
# namespace = "default"

# The secret values. Templates can access them directly if their keys contain only letters, digits and underscores.
items {
  key1 = "value 1"
  key2 = "value 2"
}
`;

const JSON_TEXT = `{
  "Namespace": "default",
  "Path": "path/to/variable",
  "Items": {
    "key1": "value 1",
    "key2": "value 2"
  }
}
`;

export const varInit = exampleCommand({
  what: 'variable',
  name: 'spec.nv',
  texts: { hcl: HCL, json: JSON_TEXT },
});
