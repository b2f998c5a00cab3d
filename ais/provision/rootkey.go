package provision

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/internal/disk"
)

// RecordRootKey makes later plans with a root key replace one that is about to be generated. It must not run during Apply.
func RecordRootKey(fsys disk.FS, dir, accessKey string, log *slog.Logger) error {
	r, err := readRecord(fsys, dir, log)
	if err != nil {
		return err
	}
	r.RootKeys = union(r.RootKeys, []string{accessKey})
	return r.save()
}

func (p *Provisioner) applyRootKey(ctx context.Context) error {
	if p.record.RootKeys == nil {
		p.record.RootKeys = generatedKey(p.State.View())
	}
	wanted := p.plan.AccessKey
	if wanted == "" {
		return p.record.save()
	}
	if !p.due(rootVariable) && p.ResetKey == "" {
		p.record.RootKeys = union(p.record.RootKeys, []string{wanted})
		return p.record.save()
	}
	if k, ok := p.State.View().Key(wanted); ok && !k.Root {
		return ais.Errorf(ais.Exists, "%q cannot be the root user, because it is an access key of user %q: choose another name", wanted, k.User)
	}
	p.record.RootKeys = union(p.record.RootKeys, []string{wanted})
	if err := p.record.save(); err != nil {
		return err
	}
	if err := p.putRootKey(ctx); err != nil {
		return err
	}
	kept := []string{wanted}
	if p.ResetKey != "" {
		kept = union(kept, []string{p.ResetKey})
	}
	for _, former := range p.record.RootKeys {
		if k, ok := p.State.View().Key(former); slices.Contains(kept, former) || !ok || !k.Root {
			continue
		}
		if _, _, err := p.State.Propose(ctx, control.KeyDelete{AccessKey: former}); err != nil && !ais.IsKind(err, ais.NotFound) {
			return err
		}
		p.audit("RemoveRootKey", map[string]string{"access_key": former})
	}
	p.record.RootKeys = kept
	return p.record.save()
}

// generatedKey returns the name of the cluster's only root key, and otherwise an empty list that is not nil.
func generatedKey(v *control.View) []string {
	roots := slices.DeleteFunc(slices.Clone(v.Keys()), func(k *control.Key) bool { return !k.Root })
	if len(roots) != 1 {
		return []string{}
	}
	return []string{roots[0].AccessKey}
}

func (p *Provisioner) putRootKey(ctx context.Context) error {
	key := control.Key{AccessKey: p.plan.AccessKey, Secret: p.plan.SecretKey, Root: true, CreatedUnix: time.Now().UnixMilli()}
	if old, ok := p.State.View().Key(key.AccessKey); ok && !old.Disabled && p.secretOf(old) == key.Secret {
		return nil
	}
	if control.Check(control.KeyPut{Key: key}) != nil { // only the sealed form can hold spaces and other scripts
		sealed, err := p.Keys.SealSecret(ctx, key.AccessKey, key.Secret)
		if err != nil {
			return err
		}
		key.Sealed = sealed
		key.Secret = ""
	}
	if _, _, err := p.State.Propose(ctx, control.KeyPut{Key: key}); err != nil {
		return err
	}
	p.audit("SetRootKey", map[string]string{"access_key": key.AccessKey})
	p.Log.Info("root key set from the environment", "access_key", key.AccessKey)
	return nil
}

// secretOf returns "" for a secret that this node cannot open.
func (p *Provisioner) secretOf(k *control.Key) string {
	if k.Sealed == nil {
		return k.Secret
	}
	secret, _ := keyring.OpenSecret(p.Keys.Opened(), k)
	return secret
}
