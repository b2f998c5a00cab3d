package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// composeProject is the part of `docker-compose config` that determines how the processes run.
type composeProject struct {
	Services map[string]struct {
		Hostname            string
		Entrypoint, Command []string
		Environment         map[string]string
		Healthcheck         struct{ Test []string }
		Ulimits             map[string]any
		Ports               []struct{ Target int }
		Volumes, Secrets    []struct{ Source, Target string }
		Configs             []struct{ Source, Target string }
	}
	Secrets, Configs map[string]struct{ File string }
}

// composed is a Compose project whose services run.
type composed struct {
	composeProject
	lan   *lan
	image *image
	hosts string // the content of /etc/hosts
}

func composeSecret(file string) string {
	return map[string]string{"cluster-secret": deployedSecret, "root-access-key": rootKey, "root-secret-key": rootSecret}[filepath.Base(file)] + "\n"
}

// startCompose runs the services of a file but apply, and checks that they form one cluster. The last host of its LAN is free.
func startCompose(t *testing.T, file string) composed {
	var project composeProject
	rendered := stdoutOf(t, requireProgram(t, "docker-compose"), "-f", "../../deploy/compose/"+file, "--profile", "apply", "config", "--format", "json")
	succeed(t, json.Unmarshal([]byte(rendered), &project))
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(project.Services)), func(name string) bool { return name == "apply" })
	l, im := newLAN(t, len(names)+1), readImage(t)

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
			c.separateVolume(v.Target)
		}
		for _, s := range service.Secrets {
			c.writeFile(s.Target, composeSecret(project.Secrets[s.Source].File), 0o644, 0)
		}
		c.writeFile("/etc/hosts", hosts, 0o644, 0)
		c.start()
		nodes = append(nodes, c)
		endpoints = append(endpoints, fmt.Sprintf("http://%s:%d", l.address(i), service.Ports[0].Target))
	}
	for i, c := range nodes {
		check := im.healthcheck
		if own := project.Services[names[i]].Healthcheck.Test; own != nil {
			check = own[1:] // after CMD
		}
		c.awaitCommand(check...)
	}

	// Like a client on the Docker host, this one cannot resolve the names that the nodes advertise.
	client := im.newClient(t, l, len(names), endpoints[0])
	id := client.awaitClusterOf(endpoints[0], len(nodes))
	for _, endpoint := range endpoints[1:] {
		if got := client.awaitClusterOf(endpoint, len(nodes)); got != id {
			t.Fatalf("%s is in cluster %s, want %s", endpoint, got, id)
		}
	}
	nodes[0].mustRun("show", "cluster") // as docker exec does: with the node's own variables
	client.storeObjects()
	client.checkObjects(endpoints[1])
	return composed{project, l, im, hosts}
}

// separateVolume gives a volume a filesystem of its own, as an engine does.
func (c *container) separateVolume(path string) {
	dir := filepath.Join(c.root, path)
	var stat unix.Stat_t
	succeed(c.t, unix.Stat(dir, &stat))
	succeed(c.t, unix.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=2g,uid=%d,gid=%d,mode=%o", stat.Uid, stat.Gid, stat.Mode&0o777)))
	c.t.Cleanup(func() { succeed(c.t, unix.Unmount(dir, unix.MNT_DETACH)) })
}

func TestDeployComposeOfServers(t *testing.T) {
	t.Parallel()
	startCompose(t, "server.yaml")
}

func TestDeployCompose(t *testing.T) {
	t.Parallel()
	project := startCompose(t, "compose.yaml")
	apply := project.Services["apply"]
	job := project.image.newContainer(t, project.lan, len(project.Services)-1, "apply")
	for key, value := range apply.Environment {
		job.env = append(job.env, key+"="+value)
	}
	for _, s := range apply.Secrets {
		job.writeFile(s.Target, composeSecret(project.Secrets[s.Source].File), 0o644, 0)
	}
	job.writeFile(apply.Configs[0].Target, sourceText(t, project.Configs[apply.Configs[0].Source].File), 0o644, 0)
	job.writeFile("/etc/hosts", project.hosts, 0o644, 0)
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
