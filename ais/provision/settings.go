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

// droppedSettings returns the keys that an earlier plan has set, and this one does not. A value that a peer has set stays.
func (p *Provisioner) droppedSettings() (dropped []string) {
	config := p.State.View().Config()
	for _, name := range p.record.Settings {
		key := control.Name(name)
		if _, kept := p.plan.Settings[key]; kept || !config.IsSet(key) {
			continue
		}
		if !p.HasPeers || p.record.Variables[settingVariable(key)] == p.digest(config.Get(key).String()) {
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
		_, kept := p.plan.Settings[name]
		dropped := !kept && slices.Contains(p.record.Settings, string(name))
		if !config.IsSet(name) && (!p.HasPeers || dropped) {
			changed[string(name)] = value
		}
	}
	for name, value := range p.plan.Settings {
		if p.due(settingVariable(name)) && !hasSetting(config, name, value) {
			changed[string(name)] = value
		}
	}
	return changed
}

func hasSetting(config *control.Config, name control.Name, value string) bool {
	return config.IsSet(name) && config.Get(name).String() == canonical(config, name, value)
}

// canonical returns a value as the cluster would show it. An invalid one stays as it is, and its proposal fails.
func canonical(config *control.Config, name control.Name, value string) string {
	parsed, err := control.ParseValue(config.Get(name).Type(), value)
	if err != nil {
		return value
	}
	return parsed.String()
}
