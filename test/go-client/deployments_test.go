package client

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/nomad/api"
)

// rollingJob is a service whose allocations become healthy soon.
func rollingJob(id, line string, update *api.UpdateStrategy) *api.Job {
	job := shellJob("service", id, line, 2)
	update.HealthCheck = pointer("task_states")
	update.MinHealthyTime = pointer(100 * time.Millisecond)
	job.TaskGroups[0].Update = update
	return job
}

// deployed waits until the deployment of a job's version is as wanted, and gives it.
func deployed(t *testing.T, client *api.Client, job string, version uint64, wanted func(*api.Deployment) bool) *api.Deployment {
	t.Helper()
	return await(t, "deployment of "+job, func(q *api.QueryOptions) (*api.Deployment, *api.QueryMeta, error) {
		return client.Jobs().LatestDeployment(job, q)
	}, func(deployment *api.Deployment) bool {
		return deployment != nil && deployment.JobVersion == version && wanted(deployment)
	})
}

func successful(deployment *api.Deployment) bool {
	return deployment.Status == api.DeploymentStatusSuccessful
}

func TestDeploymentWithCanary(t *testing.T) {
	client := connect(t)
	deployments := client.Deployments()
	job := rollingJob("rolling", "exec sleep 600", &api.UpdateStrategy{Canary: pointer(1)})
	_, _, err := client.Jobs().Register(job, nil)
	must(t, err)
	purge(t, client, "rolling")
	first := deployed(t, client, "rolling", 0, successful)
	equal(t, "healthy", first.TaskGroups["group"].HealthyAllocs, 2)

	job.TaskGroups[0].Tasks[0].Env = map[string]string{"V": "1"}
	_, _, err = client.Jobs().Register(job, nil)
	must(t, err)
	waiting := deployed(t, client, "rolling", 1, func(deployment *api.Deployment) bool {
		return deployment.TaskGroups["group"].HealthyAllocs == 1
	})
	equal(t, "canaries", len(waiting.TaskGroups["group"].PlacedCanaries), 1)
	placed, _, err := deployments.Allocations(waiting.ID, nil)
	must(t, err)
	that(t, len(placed) == 1 && placed[0].DeploymentStatus.Canary, "the canary", placed)
	listed, _, err := deployments.PrefixList(waiting.ID[:8])
	must(t, err)
	equal(t, "of the prefix", []string{listed[0].ID, listed[0].Status}, []string{waiting.ID, "running"})

	paused, _, err := deployments.Pause(waiting.ID, true, nil)
	must(t, err)
	equal(t, "evaluation of a pause", paused.EvalID, "")
	resumed, _, err := deployments.Pause(waiting.ID, false, nil)
	must(t, err)
	promoted, _, err := deployments.PromoteAll(waiting.ID, nil)
	must(t, err)
	that(t, resumed.EvalID != "" && promoted.EvalID != "", "evaluations", promoted)
	deployed(t, client, "rolling", 1, successful)
	info, _, err := deployments.Info(waiting.ID, nil)
	must(t, err)
	that(t, info.TaskGroups["group"].Promoted, "promoted", info)
	_, _, err = deployments.Fail(waiting.ID, nil)
	refused(t, err, "can't fail terminal deployment")
	all, _, err := client.Jobs().Deployments("rolling", true, nil)
	must(t, err)
	equal(t, "deployments", len(all), 2)
}

func TestDeploymentReverts(t *testing.T) {
	client := connect(t)
	update := func() *api.UpdateStrategy { return &api.UpdateStrategy{AutoRevert: pointer(true)} }
	_, _, err := client.Jobs().Register(rollingJob("reverting", "exec sleep 600", update()), nil)
	must(t, err)
	purge(t, client, "reverting")
	deployed(t, client, "reverting", 0, successful)
	must(t, second(client.Jobs().TagVersion("reverting", 0, "good", "runs", nil)))

	broken := rollingJob("reverting", "exec sleep 601", update())
	broken.TaskGroups[0].Update.HealthCheck = pointer("manual")
	_, _, err = client.Jobs().Register(broken, nil)
	must(t, err)
	running := deployed(t, client, "reverting", 1, func(deployment *api.Deployment) bool {
		return deployment.TaskGroups["group"].PlacedAllocs == 1
	})
	placed, _, err := client.Deployments().Allocations(running.ID, nil)
	must(t, err)
	reported, _, err := client.Deployments().SetAllocHealth(running.ID, nil, []string{placed[0].ID}, nil)
	must(t, err)
	that(t, reported.RevertedJobVersion != nil && *reported.RevertedJobVersion == 0, "reverted to", reported)
	deployed(t, client, "reverting", 2, successful)
	versions, _, _, err := client.Jobs().Versions("reverting", false, nil)
	must(t, err)
	that(t, *versions[0].Stable && !*versions[1].Stable, "stable", versions[0].Stable)
	equal(t, "tag", versions[2].VersionTag.Name, "good")
	must(t, second(client.Jobs().UntagVersion("reverting", "good", nil)))
}

func TestPeriodicJob(t *testing.T) {
	client := connect(t)
	job := shellJob("batch", "nightly", "true", 1)
	job.Periodic = &api.PeriodicConfig{Specs: []string{"0 3 1 1 *"}}
	registered, _, err := client.Jobs().Register(job, nil)
	must(t, err)
	purge(t, client, "nightly")
	equal(t, "evaluation", registered.EvalID, "")
	evalID, _, err := client.Jobs().PeriodicForce("nightly", nil)
	must(t, err)
	evaluation, _, err := client.Evaluations().Info(evalID, nil)
	must(t, err)
	that(t, strings.HasPrefix(evaluation.JobID, "nightly/periodic-"), "launched", evaluation.JobID)
	purge(t, client, evaluation.JobID)
	child, _, err := client.Jobs().Info(evaluation.JobID, nil)
	must(t, err)
	equal(t, "parent", *child.ParentID, "nightly")
}

func TestDispatchedJob(t *testing.T) {
	client := connect(t)
	job := shellJob("batch", "convert", "true", 1)
	job.ParameterizedJob = &api.ParameterizedJobConfig{Payload: "required", MetaRequired: []string{"who"}}
	_, _, err := client.Jobs().Register(job, nil)
	must(t, err)
	purge(t, client, "convert")
	_, _, err = client.Jobs().Dispatch("convert", nil, []byte("hello"), "", nil)
	refused(t, err, "Dispatch did not provide required meta keys: [who]")
	once := &api.WriteOptions{IdempotencyToken: "once"}
	dispatched, _, err := client.Jobs().Dispatch("convert", map[string]string{"who": "me"}, []byte("hello"), "x", once)
	must(t, err)
	purge(t, client, dispatched.DispatchedJobID)
	that(t, strings.HasPrefix(dispatched.DispatchedJobID, "convert/dispatch-x-"), "id", dispatched)
	again, _, err := client.Jobs().Dispatch("convert", map[string]string{"who": "me"}, []byte("hello"), "x", once)
	must(t, err)
	equal(t, "the same job", again.DispatchedJobID, dispatched.DispatchedJobID)
	child, _, err := client.Jobs().Info(dispatched.DispatchedJobID, nil)
	must(t, err)
	equal(t, "payload", string(child.Payload), "hello")
}

func TestScalingPolicy(t *testing.T) {
	client := connect(t)
	job := rollingJob("scaled", "exec sleep 600", &api.UpdateStrategy{})
	job.TaskGroups[0].Update.HealthCheck = pointer("manual")
	job.TaskGroups[0].Scaling = &api.ScalingPolicy{Min: pointer(int64(1)), Max: pointer(int64(3))}
	_, _, err := client.Jobs().Register(job, nil)
	must(t, err)
	purge(t, client, "scaled")
	active := deployed(t, client, "scaled", 0, func(*api.Deployment) bool { return true })
	_, _, err = client.Jobs().Scale("scaled", "group", pointer(3), "more", false, nil, nil)
	refused(t, err, "job scaling blocked due to active deployment")
	_, _, err = client.Deployments().Fail(active.ID, nil)
	must(t, err)
	_, _, err = client.Jobs().Scale("scaled", "group", pointer(4), "more", false, nil, nil)
	refused(t, err, "group count was greater than scaling policy maximum: 4 > 3")
	listed, _, err := client.Scaling().ListPolicies(&api.QueryOptions{Params: map[string]string{"job": "scaled"}})
	must(t, err)
	equal(t, "policies", len(listed), 1)
	policy, _, err := client.Scaling().GetPolicy(listed[0].ID, nil)
	must(t, err)
	equal(t, "limits", []int64{*policy.Min, *policy.Max}, []int64{1, 3})
}

// second leaves out the first of two results.
func second[T any](_ T, err error) error { return err }
