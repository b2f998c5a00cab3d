package integration

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"
)

const (
	chart      = "../../deploy/helm/ais"
	chartImage = "--set=image.repository=example/ais,image.tag=v1"
)

// manifest has the fields of the chart's Kubernetes objects that determine how the processes run.
type manifest struct {
	Kind     string
	Metadata struct {
		Name, Namespace string
		Annotations     map[string]string
	}
	Data map[string]string
	Spec struct {
		ClusterIP           string                `yaml:"clusterIP"`
		PublishNotReady     bool                  `yaml:"publishNotReadyAddresses"`
		ServiceName         string                `yaml:"serviceName"`
		PodManagementPolicy string                `yaml:"podManagementPolicy"`
		Strategy            struct{ Type string } `yaml:"updateStrategy"`
		Replicas            int
		Template            struct{ Spec podSpec }
		Claims              []struct{ Metadata struct{ Name string } } `yaml:"volumeClaimTemplates"`
	}
}

type podSpec struct {
	Account  string `yaml:"serviceAccountName"`
	Security struct {
		User    int `yaml:"runAsUser"`
		FSGroup int `yaml:"fsGroup"`
	} `yaml:"securityContext"`
	Containers []struct {
		Name, Image   string
		Command, Args []string
		Env           []struct {
			Name, Value string
			From        struct {
				Field struct {
					Path string `yaml:"fieldPath"`
				} `yaml:"fieldRef"`
			} `yaml:"valueFrom"`
		}
		Ports []struct {
			Name   string
			Number int `yaml:"containerPort"`
		}
		Liveness  httpProbe `yaml:"livenessProbe"`
		Readiness httpProbe `yaml:"readinessProbe"`
		Mounts    []struct {
			Name string
			Path string `yaml:"mountPath"`
		} `yaml:"volumeMounts"`
	}
	Volumes []struct {
		Name   string
		Secret struct {
			Name string      `yaml:"secretName"`
			Mode os.FileMode `yaml:"defaultMode"`
		}
	}
}

type httpProbe struct {
	Get struct{ Path, Port string } `yaml:"httpGet"`
}

// renderChart lints the chart and returns its objects by kind and name, such as "Service/store-ais".
func renderChart(t *testing.T, values ...string) map[string]manifest {
	t.Helper()
	helm := requireProgram(t, "helm")
	values = append(values, chart, chartImage, "--namespace=storage")
	stdoutOf(t, helm, append([]string{"lint", "--strict"}, values...)...)
	objects := map[string]manifest{}
	decoder := yaml.NewDecoder(strings.NewReader(stdoutOf(t, helm, append([]string{"template", "store"}, values...)...)))
	for {
		var m manifest
		err := decoder.Decode(&m)
		if errors.Is(err, io.EOF) {
			return objects
		}
		succeed(t, err)
		objects[m.Kind+"/"+m.Metadata.Name] = m
	}
}

// findHook returns the Job that Helm runs at an event.
func findHook(t *testing.T, objects map[string]manifest, event string) manifest {
	t.Helper()
	for _, m := range objects {
		if m.Metadata.Annotations["helm.sh/hook"] == event {
			return m
		}
	}
	t.Fatalf("the chart has no %s hook", event)
	return manifest{}
}

// newPod prepares a pod of a StatefulSet as the kubelet would. secrets holds the files of each Secret.
func (im *image) newPod(t *testing.T, l *lan, set manifest, ordinal int, secrets map[string]map[string]string) *container {
	t.Helper()
	pod := set.Spec.Template.Spec
	spec := pod.Containers[0]
	c := im.newContainer(t, l, ordinal, fmt.Sprintf("%s-%d", set.Metadata.Name, ordinal))
	c.uid, c.gid = pod.Security.User, pod.Security.FSGroup
	if c.uid != im.uid {
		t.Fatalf("the pod runs as user %d, the image as %d", c.uid, im.uid)
	}
	c.command = im.commandLine(spec.Command, spec.Args)
	for _, e := range spec.Env {
		if e.From.Field.Path == "metadata.name" {
			e.Value = c.hostname
		}
		c.env = append(c.env, e.Name+"="+e.Value)
		for i := range c.command {
			c.command[i] = strings.ReplaceAll(c.command[i], "$("+e.Name+")", e.Value)
		}
	}
	for _, mount := range spec.Mounts {
		for _, claim := range set.Spec.Claims {
			if claim.Metadata.Name == mount.Name { // a new ext4 volume
				c.mkdir(mount.Path, os.ModeSetgid|0o775, 0, c.gid)
				c.mkdir(filepath.Join(mount.Path, "lost+found"), 0o700, 0, 0)
			}
		}
		for _, v := range pod.Volumes {
			if v.Name == mount.Name {
				for key, content := range secrets[v.Secret.Name] {
					c.writeFile(filepath.Join(mount.Path, key), content, v.Secret.Mode, c.gid)
				}
			}
		}
	}
	return c
}

// probe requests a page from outside the pod, as the kubelet or Prometheus would.
func (pod podSpec) probe(c *container, p httpProbe, token string) error {
	for _, port := range pod.Containers[0].Ports {
		if port.Name != p.Get.Port {
			continue
		}
		url := fmt.Sprintf("http://%s:%d%s", c.lan.address(c.host), port.Number, p.Get.Path)
		request, err := http.NewRequestWithContext(c.t.Context(), "GET", url, nil)
		succeed(c.t, err)
		request.Close = true
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		reply, err := plain.Do(request)
		if err != nil {
			return err
		}
		_ = reply.Body.Close()
		if reply.StatusCode != http.StatusOK {
			return fmt.Errorf("%s: %s", url, reply.Status)
		}
		return nil
	}
	c.t.Fatalf("the pod has no port %q", p.Get.Port)
	return nil
}

func TestDeployHelm(t *testing.T) {
	t.Parallel()
	objects := renderChart(t, "--set=tls.existingSecret=cert,metrics.existingSecret=token,persistence.data.count=2,persistence.capacity.count=1",
		"--set=extraEnv[0].name=AIS_ALLOW_SHARED_FILESYSTEM", "--set-string=extraEnv[0].value=true",
		"--set-literal=auth.clusterSecret="+deployedSecret, "--set-literal=auth.rootAccessKey="+rootKey,
		"--set-literal=auth.rootSecretKey="+rootSecret, "--set-file=apply.file=../../deploy/compose/cluster.yaml")
	set := objects["StatefulSet/store-ais"]
	headless := objects["Service/"+set.Spec.ServiceName].Spec
	if headless.ClusterIP != "None" || !headless.PublishNotReady || set.Spec.PodManagementPolicy != "Parallel" {
		t.Fatal("the pods must start together, and resolve each other through a headless Service before they are ready")
	}
	service, domain := "store-ais.storage.svc.cluster.local", set.Spec.ServiceName+".storage.svc.cluster.local"
	certificate, key := selfSigned(t, service, "*."+domain)
	const token = "a-token-for-prometheus"
	secrets := map[string]map[string]string{
		"cert": {"tls.crt": certificate, "tls.key": key}, "token": {"metrics-token": token}, "store-ais": {}, "store-ais-apply": {},
	}
	for secret := range secrets {
		for name, encoded := range objects["Secret/"+secret].Data {
			content, err := base64.StdEncoding.DecodeString(encoded)
			succeed(t, err)
			secrets[secret][name] = string(content)
		}
	}

	l, im, spec := newLAN(t, set.Spec.Replicas+1), readImage(t), set.Spec.Template.Spec
	var pods []*container
	for i := range set.Spec.Replicas {
		pods = append(pods, im.newPod(t, l, set, i, secrets))
	}
	endpoint := "https://" + service + ":8080"
	client := im.newClient(t, l, len(pods), endpoint)
	client.writeFile("/ca.crt", certificate, 0o644, 0)
	client.env = append(client.env, "AIS_CA_CERT=/ca.crt")

	startPods := func() {
		hosts := l.address(0) + " " + service + "\n"
		for _, c := range pods {
			hosts += l.address(c.host) + " " + c.hostname + "." + domain + "\n"
		}
		client.writeFile("/etc/hosts", hosts, 0o644, 0)
		for _, c := range pods { // the first must be live without a quorum
			c.writeFile("/etc/hosts", hosts, 0o644, 0)
			c.start()
			c.await("liveness probe", func() error { return spec.probe(c, spec.Containers[0].Liveness, "") })
		}
		for _, c := range pods {
			c.await("readiness probe", func() error { return spec.probe(c, spec.Containers[0].Readiness, "") })
		}
	}
	startPods()
	id := client.awaitCluster(endpoint)
	client.storeObjects()
	job := im.newPod(t, l, objects["Job/store-ais-apply"], len(pods), secrets)
	job.writeFile("/etc/hosts", l.address(0)+" "+service+"\n", 0o644, 0)
	if out, err := job.exec(job.command...); err != nil || !strings.Contains(out, "+ bucket data") {
		t.Errorf("the job that applies the file: %v\n%s", err, out)
	}
	for replicas, want := range map[string]string{"3": "the change is safe", "2": "data is still on store-ais-2"} {
		hook := findHook(t, renderChart(t, "--set=tls.existingSecret=cert,auth.existingSecret=store-ais,replicas="+replicas), "pre-rollback")
		job := im.newPod(t, l, hook, len(pods), secrets)
		job.writeFile("/etc/hosts", l.address(0)+" "+service+"\n", 0o644, 0)
		out, err := job.exec(job.command...)
		if !strings.Contains(fmt.Sprint(out, err), want) || (err == nil) != (replicas == "3") {
			t.Errorf("the hook for %s replicas: got %q, %v; want %q", replicas, out, err, want)
		}
	}
	firstSync := im.newPod(t, l, findHook(t, objects, "pre-upgrade"), len(pods), nil)
	if _, err := firstSync.exec(firstSync.command...); err != nil {
		t.Errorf("the hook without the Secret, as before a first installation: %v", err)
	}
	var metrics httpProbe
	metrics.Get.Path, metrics.Get.Port = "/metrics", "admin"
	succeed(t, spec.probe(pods[0], metrics, token))

	// Recreated pods keep their names and volumes, and get other addresses.
	for _, c := range pods {
		c.stop()
		c.host = (c.host + 1) % len(pods)
	}
	startPods()
	if got := client.awaitCluster(endpoint); got != id {
		t.Fatalf("after the restart the cluster is %s, want %s", got, id)
	}
	client.checkObjects(endpoint)
}

func TestDeployHelmValues(t *testing.T) {
	t.Parallel()
	objects := renderChart(t, "--set=auth.existingSecret=mine,replicas=5,podAntiAffinity=preferred")
	if _, ok := objects["Secret/store-ais"]; ok {
		t.Error("the chart creates a Secret although it was given one")
	}
	if _, ok := objects["PodDisruptionBudget/store-ais"]; !ok {
		t.Error("the chart has no disruption budget")
	}
	five := objects["StatefulSet/store-ais"].Spec.Template.Spec
	if len(five.Volumes) != 1 || five.Volumes[0].Secret.Name != "mine" {
		t.Errorf("volumes %+v, want only the Secret mine", five.Volumes)
	}
	three := renderChart(t, "--set=auth.existingSecret=mine")["StatefulSet/store-ais"].Spec.Template.Spec
	if a, b := three.Containers[0].Args, five.Containers[0].Args; !slices.Equal(a, b) {
		t.Errorf("adding nodes changes the arguments from %q to %q, which restarts all pods", a, b)
	}

	for values, want := range map[string]string{
		"replicas=3": "set auth.existingSecret or auth.",
		"auth.existingSecret=mine,auth.rootAccessKey=k": "not both",
		"auth.clusterSecret=short":                      "clusterSecret",
		"auth.existingSecret=mine,replica=5":            "replica",
		"auth.existingSecret=mine,replicas=0":           "replicas",
		"auth.existingSecret=mine,image.repository=":    "repository",
	} {
		out, err := exec.CommandContext(t.Context(), requireProgram(t, "helm"), "template", chart, chartImage, "--set="+values).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: got %v, %s; want an error with %q", values, err, out, want)
		}
	}
}

// 'make suite SUITES=kubernetes' tests what the controllers make of these objects.
func TestDeployHelmLeavesRestartsToTheRollout(t *testing.T) {
	t.Parallel()
	for strategy, want := range map[string]bool{"RollingUpdate": true, "Managed": true, "OnDelete": false} {
		objects := renderChart(t, "--set=auth.existingSecret=mine,updateStrategy="+strategy)
		if _, got := objects["Deployment/store-ais-rollout"]; got != want {
			t.Errorf("%s: the rollout runs: %t, want %t", strategy, got, want)
		}
		set := objects["StatefulSet/store-ais"].Spec
		node := set.Template.Spec.Containers[0]
		if set.Strategy.Type != "OnDelete" || node.Readiness.Get.Path != "/readyz?repaired" {
			t.Errorf("%s: with %s and %s, Kubernetes can stop a second pod", strategy, set.Strategy.Type, node.Readiness.Get.Path)
		}
	}
}

func TestDeployHelmNativeUpdateNeedsNoRole(t *testing.T) {
	t.Parallel()
	objects := renderChart(t, "--set=auth.existingSecret=mine,updateStrategy=Native,nodeSelector.disk=ssd,tolerations[0].key=storage")
	for name, m := range objects {
		if strings.Contains(m.Kind, "Role") || m.Spec.Template.Spec.Account != "" {
			t.Errorf("%s needs more than the role edit", name)
		}
	}
	if got := objects["StatefulSet/store-ais"].Spec.Strategy.Type; got != "RollingUpdate" {
		t.Errorf("'kubectl rollout status' does not work with %s", got)
	}
	for _, event := range []string{"pre-upgrade", "pre-rollback"} {
		args := findHook(t, objects, event).Spec.Template.Spec.Containers[0].Args
		if !slices.Contains(args, "--restart=true") {
			t.Errorf("with the %s hook %q, Kubernetes can stop a second pod", event, args)
		}
	}
}

func TestDeployHelmAdvertisesItsServiceToInitiators(t *testing.T) {
	t.Parallel()
	set := renderChart(t, "--set=auth.existingSecret=mine,iscsi.enabled=true")["StatefulSet/store-ais"]
	for _, e := range set.Spec.Template.Spec.Containers[0].Env {
		if e.Name == "AIS_ISCSI_ADVERTISE" && e.Value == "store-ais.storage.svc.cluster.local:3260" {
			return
		}
	}
	t.Error("discovery would name a pod")
}

// selfSigned returns a certificate for the names, and its key, in PEM.
func selfSigned(t *testing.T, names ...string) (certificate, key string) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	succeed(t, err)
	template := &x509.Certificate{DNSNames: names, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	succeed(t, err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	succeed(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}
