package integration

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// unitSetting returns the words of a setting in the shipped systemd unit.
func unitSetting(t *testing.T, name string) (words []string) {
	for _, match := range regexp.MustCompile(`(?m)^`+name+`=(.*)$`).FindAllStringSubmatch(shipped(t, "package/ais.service", nil), -1) {
		words = append(words, strings.Fields(match[1])...)
	}
	return words
}

// TestDeployUnitRestartsACrashedNode runs a node with the unit's variables. SIGQUIT ends it as a panic does.
func TestDeployUnitRestartsACrashedNode(t *testing.T) {
	t.Parallel()
	if restart := unitSetting(t, "Restart"); !slices.Equal(restart, []string{"always"}) {
		t.Errorf("Restart is %q, want always", restart)
	}
	if limit := unitSetting(t, "LimitCORE"); !slices.Equal(limit, []string{"0"}) {
		t.Errorf("LimitCORE is %q, want 0: a dump holds keys", limit)
	}
	n := startNode(t)
	n.signal(syscall.SIGHUP)
	n.stop() // fails if SIGHUP has ended the node

	n.env = unitSetting(t, "Environment")
	n.wrap = []string{requireProgram(t, "prlimit"), "--core=0"}
	n.start()
	n.signal(syscall.SIGQUIT)
	<-n.ended
	if status := strconv.Itoa(n.cmd.ProcessState.ExitCode()); slices.Contains(unitSetting(t, "RestartPreventExitStatus"), status) {
		t.Errorf("a crash ends with status %s, after which the unit stays down", status)
	}
}

// The second unit is a copy, so that each can be installed by hand.
func TestDeployUnitsDifferOnlyInTheirCommand(t *testing.T) {
	t.Parallel()
	own := regexp.MustCompile(`(?m)^(Description|Documentation|EnvironmentFile|ExecStart)=.*\n`)
	shared := func(name string) string { return own.ReplaceAllString(shipped(t, "package/"+name, nil), "") }
	if shared("ais.service") != shared("ais-server.service") {
		t.Error("ais.service and ais-server.service have different settings")
	}
	if got := slices.Concat(unitSetting(t, "Type"), unitSetting(t, "TimeoutStartSec")); !slices.Equal(got, []string{"notify", "infinity"}) {
		t.Errorf("got Type and TimeoutStartSec %q, want a start that ends only when the node says so", got)
	}
}

func TestDeployFirewallAdmitsVRRP(t *testing.T) {
	t.Parallel()
	steps := between(sourceText(t, "../../docs/guides/load-balancer.md"), "\n## A virtual address", "\n## ")
	if !regexp.MustCompile(`ufw allow from \S+ to 224\.0\.0\.18\n`).MatchString(steps) {
		t.Error("the guide does not admit VRRP's multicast group, so every node behind ufw would take the address")
	}
	if text := shipped(t, "balancer/keepalived.conf", nil); strings.Contains(text, "unicast_") || strings.Contains(text, "mcast_") {
		t.Error("keepalived.conf does not use the group that the guide admits")
	}
}
