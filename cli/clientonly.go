//go:build !linux

package cli

import (
	"runtime"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
)

// These commands run nodes or open their disks. On other systems than Linux they only say so.

func newDev(Surroundings) *cobra.Command {
	return linuxOnly("dev", "Run a cluster on this machine")
}

func newServer(Surroundings) *cobra.Command {
	return linuxOnly("server", "Run one disk, many disks or many hosts, as MinIO is started")
}

func newNode(Surroundings) *cobra.Command {
	return linuxOnly("node", "Run one node")
}

func newVolume(Surroundings, *globals) *cobra.Command {
	return linuxOnly("volume", "Check, rebuild and show the volumes of a stopped node")
}

func newExtract(Surroundings, *globals) *cobra.Command {
	return linuxOnly("extract", "Write the objects of a stopped server as files")
}

func newSim(Surroundings) *cobra.Command {
	return linuxOnly("sim", "Simulate a cluster under faults")
}

func newThrash(Surroundings, *globals) *cobra.Command {
	return linuxOnly("thrash", "Test a local cluster under load and faults")
}

func newBenchCluster(Surroundings, *globals) *cobra.Command {
	return linuxOnly("cluster", "Measure the recovery of a local cluster")
}

func newBenchCompare(Surroundings, *globals) *cobra.Command {
	return linuxOnly("compare", "Measure ais beside other S3 servers")
}

// nodeFlags declares the flags that select the offline form of force-new, so that it can be refused by name.
func nodeFlags(c *cobra.Command) {
	c.Flags().String("dir", "", "directory of a stopped node (Linux only)")
	c.Flags().String("config", "", "configuration file of a stopped node (Linux only)")
}

func forceNewOffline(c *cobra.Command, _ Surroundings, _ string, _ ais.Generation, _ func(question, want string) error) error {
	return needsLinux(c.CommandPath() + " --dir")
}

func markRestored(c *cobra.Command, _ Surroundings, _ string) error {
	return needsLinux(c.CommandPath())
}

func resetRoot(c *cobra.Command, _ Surroundings, _ *globals, _ string, _ bool) error {
	return needsLinux(c.CommandPath())
}

// linuxOnly returns a command that fails in the same way whatever its arguments are.
func linuxOnly(name, short string) *cobra.Command {
	return &cobra.Command{
		Use:                name,
		Short:              short + " (Linux only)",
		DisableFlagParsing: true,
		ValidArgsFunction:  completeNothing,
		RunE:               func(c *cobra.Command, _ []string) error { return needsLinux(c.CommandPath()) },
	}
}

func needsLinux(command string) error {
	system := runtime.GOOS
	switch system {
	case "darwin":
		system = "macOS"
	case "windows":
		system = "Windows"
	}
	return ais.Errorf(ais.Invalid, "'%s' needs Linux; on %s, ais works only as a client of a running cluster", command, system)
}
