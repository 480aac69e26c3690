import { checkJob } from '@steppe/domain';

// In CI: the result of readFileSync(name) for each job file.
const files = {
  'web.hcl': 'job "web" {\n  group "app" {\n    cuont = 2\n  }\n}',
  'db.hcl': 'job "db" {\n  group "db" {\n    task "postgres" {}\n  }\n}',
  'api.json': '{"ID": "api", "Priorty": 70, "TaskGroups": [{"Name": "a", "Tasks": [{"Name": "a", "Driver": "exec"}]}]}',
};

for (const [name, source] of Object.entries(files)) {
  const { errors, warnings } = checkJob(source, { name });
  for (const { line, column, message } of [...errors, ...warnings]) console.log(`${name}:${line}:${column} ${message}`);
  console.log(name, errors.length === 0 ? 'is valid' : 'is invalid');
}
