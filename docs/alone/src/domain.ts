import { canonicalJob, diffJobs, jobProblems, parseJobFile, parseJobHcl } from '@steppe/domain';

const text = `job "web" {
  group "app" {
    count = 2
    task "server" { driver = "node" }
  }
}`;
const read = (source: string) => canonicalJob(parseJobHcl(source), { region: 'global', priority: 50 });

console.log(jobProblems(read(text), { maxPriority: 100 }));
console.log(jobProblems(read(text), { maxPriority: 100, maxCount: 1 }));
console.log(diffJobs(read(text), read(text.replace('2', '3'))).TaskGroups?.[0]?.Fields);
console.log(parseJobFile(text.replace('count', 'cuont'), { name: 'web.hcl' }).error);
