package provision

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais/cmap/control"
)

func (p *Provisioner) applySettings(ctx context.Context) error {
	var names []string
	for name := range p.plan.Settings {
		names = append(names, string(name))
	}
	p.record.Settings = union(p.record.Settings, names)
	if err := p.record.save(); err != nil {
		return err
	}
	if dropped := p.droppedSettings(); len(dropped) > 0 {
		if _, _, err := p.State.Propose(ctx, control.ConfigUnset{Names: dropped}); err != nil {
			return err
		}
		p.audit("ResetConfig", map[string]string{"keys": strings.Join(dropped, ",")})
	}
	if err := p.setAvailable(ctx); err != nil {
		return err
	}
	p.record.Settings = union(nil, names)
	return p.record.save()
}

// setAvailable stores the values that the cluster lacks, except those that wait for its command level.
func (p *Provisioner) setAvailable(ctx context.Context) error {
	view := p.State.View()
	changed := p.changedSettings()
	p.waitingAt = 0
	for name, value := range changed {
		if control.CheckLevel(view, control.ConfigSet{Values: map[string]string{name: value}}) != nil {
			p.Log.Warn("a setting of the environment is waiting until the upgrade is finalized: run 'ais cluster finalize'", "key", name)
			p.waitingAt = view.Level()
			delete(changed, name)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	if _, _, err := p.State.Propose(ctx, control.ConfigSet{Values: changed}); err != nil {
		return err
	}
	p.audit("SetConfig", map[string]string{"keys": strings.Join(slices.Sorted(maps.Keys(changed)), ",")}) // values may be secret
	return nil
}

// FollowLevel stores the settings that Apply has left waiting, once the upgrade is finalized. It runs until ctx ends.
func (p *Provisioner) FollowLevel(ctx context.Context, await func(context.Context, func(*control.View) bool) error) error {
	risen := func(v *control.View) bool { return v.Level() > p.waitingAt }
	if p.waitingAt != 0 && await(ctx, risen) == nil {
		if err := p.persist(ctx, p.setAvailable); err != nil && ctx.Err() == nil {
			p.Log.Warn("the waiting settings of the environment apply only at the next start", "err", err)
		}
	}
	<-ctx.Done()
	return nil
}

// droppedSettings returns the keys that an earlier plan has set, and this one does not.
func (p *Provisioner) droppedSettings() (dropped []string) {
	config := p.State.View().Config()
	for _, name := range p.record.Settings {
		if _, kept := p.plan.Settings[control.Name(name)]; !kept && config.IsSet(control.Name(name)) {
			dropped = append(dropped, name)
		}
	}
	return dropped
}

// changedSettings returns the values that the cluster lacks.
func (p *Provisioner) changedSettings() map[string]string {
	config := p.State.View().Config()
	changed := map[string]string{}
	for name, value := range p.plan.Defaults {
		if !config.IsSet(name) {
			changed[string(name)] = value
		}
	}
	for name, value := range p.plan.Settings {
		current := config.Get(name)
		wanted, err := control.ParseValue(current.Type(), value)
		if err != nil || !config.IsSet(name) || current.String() != wanted.String() {
			changed[string(name)] = value
		}
	}
	return changed
}
