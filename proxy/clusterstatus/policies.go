package clusterstatus

import (
	"context"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/target/erasure/spread"
	"github.com/ais/ais/target/tolerance"
)

// CheckPolicyChange says what another policy costs a bucket. Giving up all redundancy must be forced, and so must a
// policy for which there is no room.
func (cs *Service) CheckPolicyChange(ctx context.Context, c *gate.Caller, old, changed *ais.Bucket, force bool) (warnings []string, _ error) {
	if old.Policy == changed.Policy {
		return nil, nil
	}
	if err := c.Precheck(gate.ChangeBucket, gate.Resource{Bucket: old}); err != nil {
		return nil, err
	}
	view := cs.config.State.View()
	warnings, err := policyCost(view, old, changed, force)
	if err != nil {
		return nil, err
	}
	if err := cs.checkFitsMainPool(ctx, view, old, changed, force); err != nil {
		return nil, err
	}
	return append(warnings, cs.MisfitWarnings(ctx, view, changed)...), nil
}

// PolicyLimits warns about a policy that the cluster is too small for.
func PolicyLimits(view *control.View, b *ais.Bucket) []string {
	policy, zones, warnings := view.Policy(b), tolerance.Zones(view.Map()), targetLimits(view, b)
	if policy.Data > 0 && len(zones) > 1 && tolerance.AchievableZones(policy, zones) == 0 {
		warnings = append(warnings, fmt.Sprintf("the tolerance of bucket %s does not cover a zone: with these %d zones, one can hold more than %d of the %d shards of a set",
			b.Name, len(zones), policy.Parity, policy.Data+policy.Parity))
	}
	return warnings
}

func targetLimits(view *control.View, b *ais.Bucket) []string {
	policy, targets := view.Policy(b), len(view.Map().Members())
	nodes, promised := tolerance.Achievable(policy, targets), tolerance.Promise(policy)
	switch {
	case targets < 2 || nodes >= promised:
		return nil
	case policy.Data == 0:
		return []string{fmt.Sprintf("with %d targets bucket %s survives the loss of %s, not %d", targets, b.Name, plural.Of(nodes, "node"), promised)}
	case nodes == 0:
		return []string{fmt.Sprintf("%d targets are too few for %s: the objects of bucket %s stay replicated", targets, policy, b.Name)}
	}
	return []string{fmt.Sprintf("with %d targets, erasure coding lowers the tolerance of bucket %s to %s; %s needs %d targets to survive the loss of %d",
		targets, b.Name, plural.Of(nodes, "node"), policy, policy.Data+policy.Parity, promised)}
}

// policyCost describes what a change of policy costs. Giving up all redundancy must be forced.
func policyCost(view *control.View, old, changed *ais.Bucket, force bool) ([]string, error) {
	was, is := tolerance.Promise(view.Policy(old)), tolerance.Promise(view.Policy(changed))
	if is == 0 && was > 0 && !force {
		return nil, ais.NounErrorf(ais.Precondition, ais.NounBucket, "with %s, bucket %q would lose data when any one disk fails; use --force to accept that", changed.Policy, old.Name)
	}
	warnings := PolicyLimits(view, changed)
	if is < was {
		warnings = append(warnings, fmt.Sprintf("the tolerance of bucket %s drops from %s to %d", changed.Name, plural.Of(was, "failure"), is))
	}
	return warnings, nil
}

// shardDisks are the disks of all targets that take shards.
type shardDisks struct {
	m      *cmap.Map
	nodes  []spread.Node
	pooled bool // some are in a capacity pool
	lost   bool // others are out of service
}

// shardDisks reports false unless every target has answered.
func (s *survey) shardDisks(m *cmap.Map) (_ shardDisks, known bool) {
	d := shardDisks{m: m}
	for _, n := range s.nodes {
		d.lost = d.lost || n.IsTarget() && n.State == cmap.Out
		if !n.Member() {
			continue
		}
		if n.State != cmap.Alive || n.report == nil || len(n.report.Mountpaths) == 0 {
			return d, false
		}
		d.lost = d.lost || slices.ContainsFunc(shardPool(n.report.Mountpaths), isLost)
		d.pooled = d.pooled || pooled(n.report.Mountpaths)
		d.nodes = append(d.nodes, spread.Empty(n.ID, countEnabled(shardPool(n.report.Mountpaths))))
	}
	return d, len(d.nodes) > 0
}

func (d shardDisks) carry(data, parity int) bool {
	plan, err := spread.PlaceNew(d.m, ais.MakeSetID(1, data, parity), d.nodes)
	return err == nil && spread.CheckShare(plan.Holders, parity) == nil
}

// nearest returns the code that keeps the most parity shards of a policy, and then the most data shards. If no code
// that saves space fits, it returns copies.
func (d shardDisks) nearest(p ais.Policy) string {
	for parity := p.Parity; parity >= 1; parity-- {
		for data := p.Data; data >= 2; data-- {
			if d.carry(data, parity) {
				return fmt.Sprintf("ec=%d+%d", data, parity)
			}
		}
	}
	disks := 0
	for _, n := range d.nodes {
		disks += len(n.Disks)
	}
	return ais.Policy{Copies: min(p.Parity+1, max(disks, 1))}.String()
}

// misfit says why the disks cannot carry a policy, and which one they can. While a node or disk is lost, the remedy is that one.
func (d shardDisks) misfit(p ais.Policy) []note {
	if p.Data == 0 || p.Auto || d.carry(p.Data, p.Parity) { // auto follows the disks
		return nil
	}
	subject := "policy " + p.String()
	add := "Add disks or nodes"
	n := codePolicyMisfit.note(subject, "too few disks or nodes for %s: each of its %d shards needs a disk, with at most %d on each of several nodes",
		p, p.Data+p.Parity, p.Parity).and("New objects stay in copies, which takes more space")
	if d.pooled {
		add = "Add capacity disks"
		n = codePolicyMisfit.note(subject, "too few capacity disks for %s: each of its %d shards needs one, evenly over the nodes",
			p, p.Data+p.Parity).and("New objects get a narrower code or stay replicated, which takes more space")
	}
	if d.lost {
		return []note{n.step("Bring back or replace the nodes and disks that are out of service", "")}
	}
	return []note{n.step(add+", or change the policy to "+d.nearest(p), "")}
}

// misfitNotes names the erasure codes in use that the disks cannot carry.
func (s *survey) misfitNotes(view *control.View) (notes []note) {
	disks, known := s.shardDisks(view.Map())
	if !known {
		return nil
	}
	var seen []ais.Policy
	for _, b := range view.Buckets() {
		policy := view.Policy(b)
		if slices.Contains(seen, policy) {
			continue
		}
		seen = append(seen, policy)
		notes = append(notes, disks.misfit(policy)...)
	}
	return notes
}

// MisfitWarnings is misfitNotes for the policy that a bucket gets. Anybody may know, as from the status.
func (cs *Service) MisfitWarnings(ctx context.Context, view *control.View, b *ais.Bucket) []string {
	policy := view.Policy(b)
	if policy.Data == 0 {
		return nil
	}
	disks, known := cs.survey(ctx, view.Map()).shardDisks(view.Map())
	if !known {
		return nil
	}
	return lines(disks.misfit(policy))
}
