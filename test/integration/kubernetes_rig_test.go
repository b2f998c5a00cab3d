//go:build kubernetes

package integration

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/testport"
)

// The hosts of the network. The nodes' pods are on those below rolloutHost.
const (
	rolloutHost = 5
	hookHost    = 6
	clientHost  = 7

	serviceName = "ais.default.svc.cluster.local"
)

// kubernetes is a real API server and controller manager. The test is their kubelet: sync runs the pods in containers.
type kubernetes struct {
	t          *testing.T
	lan        *lan
	dir        string
	host, port string            // of the API server
	images     map[string]*image // by tag
	replicas   int               // pods that must stay
	pods       [hookHost + 1]kubePod
	off        [hookHost + 1]bool // hosts that start no pod
}

// kubePod is the last pod of a host.
type kubePod struct {
	*container // keeps the volumes after the pod has gone
	uid, tag   string
	running    bool
	ready      bool
	wasReady   bool
}

type podObject struct {
	Metadata struct {
		Name, UID string
		Deleted   string `yaml:"deletionTimestamp"`
	}
	Spec   podSpec
	Status struct{ Phase string }
}

func (k *kubernetes) nodes() []kubePod { return k.pods[:k.replicas] }

func (p kubePod) exited() bool {
	select {
	case <-p.main.ended:
		return true
	default:
		return false
	}
}

func startKubernetes(t *testing.T, images map[string]*image) *kubernetes {
	k := &kubernetes{t: t, lan: newLAN(t, clientHost+1), dir: t.TempDir(), images: images, replicas: 3}
	port := testport.Take(t, 3)
	k.host = k.lan.prefix + ".254"
	k.port = strconv.Itoa(port)
	server := "https://" + k.host + ":" + k.port
	certificate, key := selfSigned(t)
	token := rand.Text()
	for name, content := range map[string]string{
		"key":    key + certificate,
		"tokens": token + ",admin,1,system:masters",
		"config": fmt.Sprintf(`apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
users: [{name: test, user: {token: %q}}]
clusters: [{name: test, cluster: {server: %q, certificate-authority: apiserver.crt}}]`, token, server),
	} {
		succeed(t, os.WriteFile(filepath.Join(k.dir, name), []byte(content), 0o600))
	}
	etcd := fmt.Sprint("http://127.0.0.1:", port+1)
	k.spawn("etcd", "--unsafe-no-fsync", "--listen-client-urls="+etcd, "--advertise-client-urls="+etcd,
		fmt.Sprint("--listen-peer-urls=http://127.0.0.1:", port+2))
	k.spawn("kube-apiserver", "--etcd-servers="+etcd, "--cert-dir=.", "--bind-address="+k.host, "--advertise-address="+k.host,
		"--secure-port="+k.port, "--token-auth-file=tokens", "--authorization-mode=RBAC", "--service-cluster-ip-range=198.51.100.0/24",
		"--service-account-key-file=key", "--service-account-signing-key-file=key", "--service-account-issuer="+server)
	k.poll("the API server is ready", func() bool { return k.command("kubectl", "get", "--raw=/readyz").Run() == nil })
	k.spawn("kube-controller-manager", "--kubeconfig=config", "--leader-elect=false", "--secure-port=0",
		"--controllers=statefulset,deployment,replicaset,job,disruption,serviceaccount,clusterrole-aggregation,garbagecollector")
	k.run("kubectl", "wait", "--for=create", "--timeout=5m", "serviceaccount/default")
	k.run("kubectl", "label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
	k.run("kubectl", "create", "rolebinding", "deployer", "--clusterrole=edit", "--user=deployer")
	return k
}

func (k *kubernetes) command(name string, args ...string) *exec.Cmd {
	path, err := filepath.Abs(requireProgram(k.t, name))
	succeed(k.t, err)
	cmd := exec.CommandContext(k.t.Context(), path, args...)
	cmd.Dir = k.dir
	cmd.Env = []string{"HOME=" + k.dir, "KUBECONFIG=" + filepath.Join(k.dir, "config")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

func (k *kubernetes) run(name string, args ...string) string {
	k.t.Helper()
	out, err := k.command(name, args...).CombinedOutput()
	if err != nil {
		k.t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
	return string(out)
}

// spawn starts a program that must not fail, and returns a function that reports whether it has ended.
func (k *kubernetes) spawn(name string, args ...string) (ended func() bool) {
	cmd := k.command(name, args...)
	var done atomic.Bool
	var running sync.WaitGroup
	running.Go(func() {
		defer done.Store(true)
		out, err := cmd.CombinedOutput()
		if err != nil && k.t.Context().Err() == nil {
			k.t.Errorf("%s: %v\n%s", name, err, out[max(0, len(out)-4000):])
		}
	})
	k.t.Cleanup(running.Wait)
	return done.Load
}

// poll asks only once a second, because each question starts programs.
func (k *kubernetes) poll(what string, done func() bool) {
	k.t.Helper()
	ctx, cancel := context.WithTimeout(k.t.Context(), 5*time.Minute)
	defer cancel()
	for !done() {
		if k.t.Failed() || flow.Sleep(ctx, time.Second) != nil {
			k.t.Fatalf("gave up waiting until %s: %+v", what, k.pods)
		}
	}
	k.t.Log(what)
}

// await runs the pods until a condition holds.
func (k *kubernetes) await(what string, done func() bool) {
	k.t.Helper()
	k.poll(what, func() bool {
		k.sync()
		return done()
	})
}

// sync stops the pods that have gone, starts the new ones, and reports their readiness. It fails the test if a node's
// pod has gone before all others were ready.
func (k *kubernetes) sync() {
	var list struct{ Items []podObject }
	succeed(k.t, yaml.Unmarshal([]byte(k.run("kubectl", "get", "pods", "--output=json")), &list))
	var wanted [hookHost + 1]podObject
	for _, o := range list.Items {
		if o.Metadata.Deleted != "" && o.host() < rolloutHost { // an interrupted eviction leaves this to the kubelet
			k.finishDeletion(o)
		} else if o.Status.Phase != "Succeeded" && o.Status.Phase != "Failed" {
			wanted[o.host()] = o
		}
	}
	for host, o := range wanted {
		if k.pods[host].running && k.pods[host].uid != o.Metadata.UID {
			k.noteRemoval(host)
			k.stop(host)
		}
	}
	for host, o := range wanted {
		if o.Metadata.UID == "" || k.off[host] {
			continue
		}
		p := &k.pods[host]
		isNew := !p.running
		if isNew {
			k.start(host, o)
		}
		if host == hookHost {
			k.reportExit(o, *p)
			continue
		}
		ready := o.Spec.probe(p.container, o.Spec.Containers[0].Readiness, "") == nil
		if isNew || ready != p.ready {
			k.report(o, ready)
		}
		p.ready = ready
		p.wasReady = p.wasReady || ready
	}
}

func (o podObject) host() int {
	switch o.Spec.Containers[0].Name {
	case "rollout":
		return rolloutHost
	case "preflight":
		return hookHost
	}
	host, _ := strconv.Atoi(strings.TrimPrefix(o.Metadata.Name, "ais-"))
	return host
}

func (k *kubernetes) finishDeletion(o podObject) {
	cmd := k.command("kubectl", "delete", "--filename=-", "--raw=/api/v1/namespaces/default/pods/"+o.Metadata.Name)
	cmd.Stdin = strings.NewReader(fmt.Sprintf(`{"gracePeriodSeconds": 0, "preconditions": {"uid": %q}}`, o.Metadata.UID))
	out, err := cmd.CombinedOutput()
	k.t.Logf("finish the deletion of %s: %v: %.200s", o.Metadata.Name, err, out) // the pod may have gone
}

func (k *kubernetes) noteRemoval(host int) {
	if host >= k.replicas {
		return
	}
	for other, p := range k.nodes() {
		if other != host && !p.wasReady {
			k.t.Fatalf("pod %d was stopped before pod %d was ready", host, other)
		}
	}
}

func (k *kubernetes) report(o podObject, ready bool) {
	condition := "False"
	if ready {
		condition = "True"
	}
	patch := fmt.Sprintf(`{"metadata": {"uid": %q}, "status": {"phase": "Running",
		"conditions": [{"type": "Ready", "status": %q, "lastTransitionTime": %q}],
		"containerStatuses": [{"name": %q, "state": {"running": {}}}]}}`,
		o.Metadata.UID, condition, time.Now().UTC().Format(time.RFC3339), o.Spec.Containers[0].Name)
	out, err := k.command("kubectl", "patch", "pod", o.Metadata.Name, "--subresource=status", "--type=merge", "--patch="+patch).CombinedOutput()
	if err != nil {
		k.t.Logf("%s", out) // the pod may have gone
	}
}

// reportExit ends the pod of a Job once its process has ended.
func (k *kubernetes) reportExit(o podObject, p kubePod) {
	if !p.exited() {
		return
	}
	phase := "Succeeded"
	if p.main.err != nil {
		phase = "Failed"
	}
	k.run("kubectl", "patch", "pod", o.Metadata.Name, "--subresource=status", "--type=merge", fmt.Sprintf(`--patch={"status": {"phase": %q}}`, phase))
}

func (k *kubernetes) stop(host int) {
	if !k.pods[host].exited() { // as a hook or a decommissioned node has
		k.pods[host].stop()
	}
	k.pods[host] = kubePod{container: k.pods[host].container}
}

func (k *kubernetes) start(host int, o podObject) {
	var set manifest
	succeed(k.t, yaml.Unmarshal([]byte(k.run("kubectl", "get", "statefulset", "ais", "--output=json")), &set))
	set.Spec.Template.Spec = o.Spec
	_, tag, _ := strings.Cut(o.Spec.Containers[0].Image, ":")
	c := k.images[tag].newPod(k.t, k.lan, set, host, map[string]map[string]string{
		"auth": {"cluster-secret": deployedSecret, "root-access-key": rootKey, "root-secret-key": rootSecret}})
	k.writeHosts(c)
	if host == rolloutHost {
		k.mountAccount(c, o.Spec.Account)
	} else if before := k.pods[host].container; before != nil && host != hookHost {
		for _, volumes := range []string{"var/lib/ais", "srv/ais"} {
			succeed(k.t, os.RemoveAll(filepath.Join(c.root, volumes)))
			succeed(k.t, os.Rename(filepath.Join(before.root, volumes), filepath.Join(c.root, volumes)))
		}
	}
	c.start()
	k.pods[host] = kubePod{container: c, uid: o.Metadata.UID, tag: tag, running: true}
}

func (k *kubernetes) mountAccount(c *container, account string) {
	const dir = "/var/run/secrets/kubernetes.io/serviceaccount/"
	c.writeFile(dir+"namespace", "default", 0o644, 0)
	c.writeFile(dir+"ca.crt", sourceText(k.t, k.dir, "apiserver.crt"), 0o644, 0)
	c.writeFile(dir+"token", k.run("kubectl", "create", "token", account), 0o644, 0)
	c.env = append(c.env, "KUBERNETES_SERVICE_HOST="+k.host, "KUBERNETES_SERVICE_PORT="+k.port)
}

// writeHosts stands in for DNS. The Service has the addresses of all pods, which a client tries in turn.
func (k *kubernetes) writeHosts(c *container) {
	hosts := ""
	for host := range rolloutHost {
		hosts += fmt.Sprintf("%s ais-%d.ais-nodes.default.svc.cluster.local %s\n", k.lan.address(host), host, serviceName)
	}
	c.writeFile("/etc/hosts", hosts, 0o644, 0)
}

// powerOff ends the pod of a host. Its successor stays pending.
func (k *kubernetes) powerOff(host int) {
	k.off[host] = true
	k.stop(host)
	k.run("kubectl", "delete", "pod", fmt.Sprint("ais-", host), "--wait=false")
}

// evict does to a pod what the drain of its machine does, and reports whether the disruption budget allowed it.
func (k *kubernetes) evict(host int) bool {
	cmd := k.command("kubectl", "create", "--filename=-", fmt.Sprintf("--raw=/api/v1/namespaces/default/pods/ais-%d/eviction", host))
	cmd.Stdin = strings.NewReader(fmt.Sprintf(`{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "ais-%d"}}`, host))
	out, err := cmd.CombinedOutput()
	if err != nil && !strings.Contains(string(out), "disruption budget") {
		k.t.Fatalf("evict pod %d: %v\n%s", host, err, out)
	}
	return err == nil
}
