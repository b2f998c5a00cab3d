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
	if err := p.setChanged(ctx); err != nil {
		return err
	}
	p.record.Settings = union(nil, names)
	return p.record.save()
}

// setChanged stores the values that the cluster lacks.
func (p *Provisioner) setChanged(ctx context.Context) error {
	changed := p.changedSettings()
	if len(changed) == 0 {
		return nil
	}
	if _, _, err := p.State.Propose(ctx, control.ConfigSet{Values: changed}); err != nil {
		return err
	}
	p.audit("SetConfig", map[string]string{"keys": strings.Join(slices.Sorted(maps.Keys(changed)), ",")}) // values may be secret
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
