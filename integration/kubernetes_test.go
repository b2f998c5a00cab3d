//go:build kubernetes

package integration

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	kubeValues   = "--set=image.repository=ais,auth.existingSecret=auth,minReadySeconds=0"
	kubeEndpoint = "http://" + serviceName + ":8080"
)

// helm starts an installation or upgrade, and returns a function that reports whether it has ended.
func (k *kubernetes) helm(chart string, args ...string) (ended func() bool) {
	chart, err := filepath.Abs(chart)
	succeed(k.t, err)
	return k.spawn("helm", append([]string{"upgrade", "ais", chart, "--wait", "--timeout=15m"}, args...)...)
}

// install returns a client of a new cluster that holds some objects.
func (k *kubernetes) install(chart, tag string) *container {
	k.await("the installation has ended", k.helm(chart, "--install", kubeValues, "--set=image.tag="+tag))
	k.expectImage(tag)
	client := k.images[tag].newClient(k.t, k.lan, clientHost, kubeEndpoint)
	k.writeHosts(client)
	client.awaitCluster(kubeEndpoint)
	client.storeObjects()
	return client
}

func (k *kubernetes) expectImage(tag string) {
	k.t.Helper()
	for host, p := range k.pods[:rolloutHost] {
		if p.tag != tag || !p.wasReady {
			k.t.Fatalf("pod %d is %+v, want it ready with the image %s", host, p, tag)
		}
	}
}

func (k *kubernetes) nodesReady() bool {
	return !slices.ContainsFunc(k.pods[:rolloutHost], func(p kubePod) bool { return !p.ready })
}

func TestKubernetesUpgradesTheLastRelease(t *testing.T) {
	commits := releasedCommits(t)
	source := extractRelease(t, commits[len(commits)-1])
	released := readImage(t)
	stdoutOf(t, "install", "-m", "755", buildSource(t, source), released.files)
	k := startKubernetes(t, map[string]*image{"released": released, "new": readImage(t)})
	client := k.install(filepath.Join(source, "deploy/helm/ais"), "released")

	k.await("the upgrade has ended", k.helm(chart, "--reuse-values", "--set=image.tag=new"))
	k.expectImage("new")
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
