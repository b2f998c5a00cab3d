//go:build kubernetes

package integration

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	api "github.com/ais/ais/api/client"
)

const (
	kubeValues   = "--set=image.repository=ais,auth.existingSecret=auth,minReadySeconds=0"
	kubeEndpoint = "http://" + serviceName + ":8080"
	asDeployer   = "--kube-as-user=deployer" // who has only the role edit
)

// helm starts an installation or upgrade, and returns a function that reports whether it has ended.
func (k *kubernetes) helm(chart string, args ...string) (ended func() bool) {
	chart, err := filepath.Abs(chart)
	succeed(k.t, err)
	return k.spawn("helm", append([]string{"upgrade", "ais", chart, "--wait", "--timeout=15m"}, args...)...)
}

// refused runs a Helm command that its hook must stop, and returns the output of both.
func (k *kubernetes) refused(args ...string) string {
	k.t.Helper()
	cmd := k.command("helm", args...)
	var out []byte
	var err error
	var ended atomic.Bool
	go func() {
		out, err = cmd.CombinedOutput()
		ended.Store(true)
	}()
	k.await("helm "+args[0]+" has ended", ended.Load)
	if err == nil || k.pods[hookHost].container == nil {
		k.t.Fatalf("helm %q: got %v, want a refusal by the hook\n%s", args, err, out)
	}
	both := string(out) + k.pods[hookHost].main.output()
	k.t.Log(both)
	return both
}

// rollBack starts a rollback, and returns a function that reports whether it has ended.
func (k *kubernetes) rollBack(revision string, args ...string) (ended func() bool) {
	return k.spawn("helm", append([]string{"rollback", "ais", revision, "--wait", "--timeout=15m"}, args...)...)
}

// watch starts 'kubectl rollout status', and returns a function that reports whether it has ended.
func (k *kubernetes) watch(object string) (ended func() bool) {
	return k.spawn("kubectl", "rollout", "status", object, "--as=deployer")
}

// startWithRelease starts Kubernetes with the images "released" and "new", and returns the chart of the previous release.
func startWithRelease(t *testing.T) (*kubernetes, string) {
	source := extractRelease(t, previousRelease(t))
	released := readImage(t)
	stdoutOf(t, "install", "-m", "755", buildSource(t, source), filepath.Join(released.root, "usr/bin/ais"))
	return startKubernetes(t, map[string]*image{"released": released, "new": readImage(t)}), filepath.Join(source, "deploy/helm/ais")
}

func (c *container) showCluster() (cluster api.Cluster) {
	c.t.Helper()
	succeed(c.t, json.Unmarshal([]byte(c.mustRun("show", "cluster", "--json")), &cluster))
	return cluster
}

// install returns a client of a new cluster that holds some objects.
func (k *kubernetes) install(chart, tag string, args ...string) *container {
	k.await("the installation has ended", k.helm(chart, append(args, "--install", kubeValues, "--set=image.tag="+tag)...))
	k.expectImage(tag)
	client := k.images[tag].newClient(k.t, k.lan, clientHost, kubeEndpoint)
	k.writeHosts(client)
	client.awaitCluster(kubeEndpoint)
	client.storeObjects()
	return client
}

func (k *kubernetes) expectImage(tag string) {
	k.t.Helper()
	for host, p := range k.nodes() {
		if p.tag != tag || !p.wasReady {
			k.t.Fatalf("pod %d is %+v, want it ready with the image %s", host, p, tag)
		}
	}
}

func (k *kubernetes) nodesReady() bool {
	return !slices.ContainsFunc(k.nodes(), func(p kubePod) bool { return !p.ready })
}

func TestKubernetesUpgradesTheLastRelease(t *testing.T) {
	k, released := startWithRelease(t)
	client := k.install(released, "released")

	k.await("the upgrade has ended", k.helm(chart, "--reuse-values", "--set=image.tag=new"))
	k.expectImage("new")
	k.await("the Deployment has rolled out", k.watch("deployment/ais-rollout"))
	client.checkObjects(kubeEndpoint)

	k.await("the rollback has ended", k.rollBack("1"))
	k.expectImage("released")

	// The deployer cannot read the Role of the installed chart.
	k.await("the deployer's upgrade has ended", k.helm(chart, asDeployer, "--reuse-values", "--set=image.tag=new,updateStrategy=Native"))
	k.await("the StatefulSet has rolled out", k.watch("statefulset/ais"))
	k.expectImage("new")
	client.checkObjects(kubeEndpoint)

	k.await("the second rollback has ended", k.rollBack("1"))
	k.expectImage("released")
	client.checkObjects(kubeEndpoint)
}

// Kubernetes' own rolling update needs no Role.
func TestKubernetesUpgradesWithTheEditRole(t *testing.T) {
	k, released := startWithRelease(t)
	client := k.install(released, "released", asDeployer, "--set=updateStrategy=Native")

	// Kubernetes would stop pod 2 at once.
	k.powerOff(0)
	k.run("kubectl", "wait", "statefulset/ais", "--for=jsonpath={.status.availableReplicas}=2")
	upgraded := k.helm(chart, asDeployer, "--reuse-values", "--set=image.tag=new", "--wait=hookOnly")
	k.await("the hook runs", func() bool { return k.pods[hookHost].running })
	client.checkObjects(kubeEndpoint)
	k.off[0] = false
	k.await("the upgrade has begun", upgraded)
	k.await("the StatefulSet has rolled out", k.watch("statefulset/ais"))
	k.expectImage("new")
	client.checkObjects(kubeEndpoint)
}

func TestKubernetesScales(t *testing.T) {
	k := startKubernetes(t, map[string]*image{"new": readImage(t)})
	client := k.install(chart, "new")
	for i := range 100 {
		client.writeFile(fmt.Sprint("/large/", i), strings.Repeat("x", 512<<10), 0o644, 0)
	}
	client.mustRun("put", "/large", "deployed/large/")
	client.mustRun("config", "cluster", "rebalance.bandwidth=16KiB")

	k.await("the upgrade has ended", k.helm(chart, "--reuse-values", "--set=replicas=5", "--rollback-on-failure"))
	k.replicas = 5
	for _, host := range []int{1, 4} {
		k.await(fmt.Sprint("pod ", host, " is evicted"), func() bool { return k.evict(host) })
		k.await("all pods are ready again", k.nodesReady)
	}
	if m := client.showCluster().Map; m.Settled == m.Version {
		t.Fatal("the pods were ready only after the rebalance")
	}

	chartPath, err := filepath.Abs(chart)
	succeed(t, err)
	for _, args := range [][]string{{"upgrade", "ais", chartPath, "--reuse-values", "--set=replicas=4"}, {"rollback", "ais", "1"}} {
		if out := k.refused(args...); !strings.Contains(out, "ais cluster decommission") || !k.nodesReady() {
			t.Fatalf("helm %q: got %s with the pods %+v", args, out, k.pods)
		}
	}
	client.checkObjects(kubeEndpoint)
	k.await("the refused rollback is no longer pending", k.rollBack("2"))

	client.mustRun("config", "cluster", "rebalance.bandwidth=1GiB")
	for _, n := range client.showCluster().Nodes {
		if strings.HasPrefix(n.Addresses.Cluster, "ais-4.") {
			client.mustRun("cluster", "decommission", n.ID)
		}
	}
	client.mustRun("wait", "rebalance")
	k.replicas = 4
	k.await("the replicas are lowered", k.helm(chart, "--reuse-values", "--set=replicas=4"))
	k.await("pod 4 has gone", func() bool { return !k.pods[4].running })
	client.checkObjects(kubeEndpoint)
}

func TestKubernetesNeverStopsASecondPod(t *testing.T) {
	im := readImage(t)
	k := startKubernetes(t, map[string]*image{"first": im, "second": im})
	client := k.install(chart, "first")

	// An upgrade waits for a pod that is down.
	k.powerOff(0)
	upgraded := k.helm(chart, "--reuse-values", "--set=image.tag=second")
	k.await("the rollout waits for pod 0", func() bool {
		p := k.pods[rolloutHost]
		return p.tag == "second" && strings.Contains(p.main.output(), "not ready: ais-0")
	})
	client.checkObjects(kubeEndpoint)
	k.off[0] = false
	k.await("the upgrade has ended", upgraded)
	k.expectImage("second")

	// A pod returns empty, and the next machine is drained at the first moment that Kubernetes allows.
	k.powerOff(2)
	k.pods[2] = kubePod{}
	k.run("kubectl", "wait", "poddisruptionbudget/ais", "--for=jsonpath={.status.disruptionsAllowed}=0")
	k.off[2] = false
	k.await("pod 1 is evicted", func() bool { return k.evict(1) })
	k.off[1] = true
	k.sync()
	client.checkObjects(kubeEndpoint)

	// All pods stop, and one stays away at first.
	k.powerOff(0)
	k.powerOff(2)
	k.off[0] = false
	k.off[2] = false
	k.await("the degraded cluster has a ready pod", func() bool { return k.pods[0].ready || k.pods[2].ready })
	k.off[1] = false
	k.await("all pods are ready", k.nodesReady)
	client.checkObjects(kubeEndpoint)
}
