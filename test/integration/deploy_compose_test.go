package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// composeProject is the part of `docker-compose config` that determines how the processes run.
type composeProject struct {
	Services map[string]struct {
		Hostname            string
		Entrypoint, Command []string
		Environment         map[string]string
		Ulimits             map[string]any
		Ports               []struct{ Target int }
		Volumes, Secrets    []struct{ Source, Target string }
		Configs             []struct{ Source, Target string }
	}
	Secrets, Configs map[string]struct{ File string }
}

func TestDeployCompose(t *testing.T) {
	t.Parallel()
	var project composeProject
	rendered := stdoutOf(t, requireProgram(t, "docker-compose"), "-f", "../../deploy/compose/compose.yaml", "--profile", "apply", "config", "--format", "json")
	succeed(t, json.Unmarshal([]byte(rendered), &project))
	apply := project.Services["apply"]
	delete(project.Services, "apply")
	names := slices.Sorted(maps.Keys(project.Services))
	l, im := newLAN(t, len(names)+1), readImage(t)
	secrets := map[string]string{"cluster-secret": deployedSecret, "root-access-key": rootKey, "root-secret-key": rootSecret}

	hosts := ""
	for i, name := range names {
		hosts += l.address(i) + " " + name + "\n"
	}
	var nodes []*container
	var endpoints, volumes []string
	for i, name := range names {
		service := project.Services[name]
		if len(service.Ulimits) > 0 {
			t.Errorf("%s sets ulimits, so an engine with lower ones cannot start it", name)
		}
		if service.Environment["AIS_MEMORY"] == "" {
			t.Errorf("%s has no memory budget, so it takes half of the machine", name)
		}
		c := im.newContainer(t, l, i, service.Hostname)
		c.command = im.commandLine(service.Entrypoint, service.Command)
		for key, value := range service.Environment {
			c.env = append(c.env, key+"="+value)
		}
		for _, v := range service.Volumes {
			if slices.Contains(volumes, v.Source) {
				t.Fatalf("two nodes share the volume %s", v.Source)
			}
			volumes = append(volumes, v.Source)
			im.mountVolume(c, v.Target)
		}
		for _, s := range service.Secrets {
			c.writeFile(s.Target, secrets[filepath.Base(project.Secrets[s.Source].File)]+"\n", 0o644, 0)
		}
		c.writeFile("/etc/hosts", hosts, 0o644, 0)
		c.start()
		nodes = append(nodes, c)
		endpoints = append(endpoints, fmt.Sprintf("http://%s:%d", l.address(i), service.Ports[0].Target))
	}
	for _, c := range nodes {
		c.awaitCommand(im.healthcheck...)
	}

	// Like a client on the Docker host, this one cannot resolve the names that the nodes advertise.
	client := im.newClient(t, l, len(names), endpoints[0])
	id := client.awaitCluster(endpoints[0])
	for _, endpoint := range endpoints[1:] {
		if got := client.awaitCluster(endpoint); got != id {
			t.Fatalf("%s is in cluster %s, want %s", endpoint, got, id)
		}
	}
	nodes[0].mustRun("show", "cluster") // as docker exec does: with the node's own variables
	client.storeObjects()
	client.checkObjects(endpoints[1])

	job := im.newContainer(t, l, len(names), "apply")
	for key, value := range apply.Environment {
		job.env = append(job.env, key+"="+value)
	}
	for _, s := range apply.Secrets {
		job.writeFile(s.Target, secrets[filepath.Base(project.Secrets[s.Source].File)]+"\n", 0o644, 0)
	}
	job.writeFile(apply.Configs[0].Target, sourceText(t, project.Configs[apply.Configs[0].Source].File), 0o644, 0)
	job.writeFile("/etc/hosts", hosts, 0o644, 0)
	if out, err := job.exec(apply.Entrypoint...); err != nil || !strings.Contains(out, "+ bucket data") {
		t.Errorf("the service apply: %v\n%s", err, out)
	}
}

// Older versions refuse the long form of env_file, with an error that names no version.
func TestDeployComposeStatesItsVersion(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"../../deploy/compose/compose.yaml", "../../docs/guides/containers.md"} {
		if !strings.Contains(sourceText(t, name), "Docker Compose 2.24 or later") {
			t.Errorf("%s does not say which version of Compose it needs", name)
		}
	}
}
