package apply

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/userinput"
)

const (
	keyUser   = "user"
	keySecret = "secret_key"

	// These are no fields.
	keyParent    = "parent"
	keyReplaces  = "replaces"
	keySuccessor = "successor"
)

func keyKind() *kind {
	return &kind{section: sectionKeys, noun: "key", read: readKeys, check: checkKey, write: writeKey,
		checkName: func(name string) error {
			return control.Check(control.KeyPut{Key: control.Key{AccessKey: name, Sealed: []byte{0}}})
		},
		fields: []field{
			{name: keyUser, zero: ""},
			{name: keySecret, parse: parseSecret},
			// Pruning resets none of these, so that it gives no key more access.
			{name: "disabled", parse: scalar(userinput.Bool), zero: false},
			{name: "expires", parse: orNone(scalar(parseExpiry))},
			{name: "policy", parse: orNone(parsePolicy(policy.Parse))},
		},
		keep:   keepKey,
		remove: removeKey,
	}
}

func keepKey(ctx context.Context, p *planner, have *resource) string {
	if p.callerNeeds(ctx, have) {
		return "this command uses it"
	}
	for _, name := range nameList(have.values[keyReplaces]) {
		if old := p.listed(sectionKeys, name); old != nil && old.text(keyUser) == have.text(keyUser) {
			return "it has replaced key " + name
		}
	}
	return ""
}

func removeKey(ctx context.Context, c *api.Client, name string) error {
	if err := c.DeleteAccessKey(ctx, name); !ais.IsKind(err, ais.NotFound) { // it may have ended with its parent
		return err
	}
	return nil
}

// endKey removes a key with its descendants, as the plan has announced.
func endKey(ctx context.Context, c *api.Client, name string) error {
	if err := c.DeleteAccessKeyCascade(ctx, name, true); !ais.IsKind(err, ais.NotFound) { // it may have ended with its parent
		return err
	}
	return nil
}

// successorOf returns a key of the cluster to which a key of the file was rotated, or nil.
func (p *planner) successorOf(ctx context.Context, key string) *resource {
	if p.successors == nil {
		p.successors = map[string]*resource{}
		for _, have := range p.live(ctx, sectionKeys) {
			for _, name := range nameList(have.values[keyReplaces]) {
				p.successors[name] = have
			}
		}
	}
	return p.successors[key]
}

// listsKeysOf reports whether the file says which keys a user has.
func (p *planner) listsKeysOf(user string) bool {
	u := p.listed(sectionUsers, user)
	return u != nil && u.lines[sectionKeys] != 0
}

func readKeys(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
	keys, err := c.AccessKeys(ctx, "")
	for _, k := range keys {
		r := &resource{name: k.AccessKey, fixed: k.User == rootName,
			values: map[string]any{keyUser: k.User, keySecret: secret{}, "disabled": k.Disabled, keyParent: k.Parent, keySuccessor: k.Successor}}
		if k.Replaces != nil {
			r.values[keyReplaces] = *k.Replaces
		}
		if k.Expires != nil {
			r.values["expires"] = k.Expires.UTC().Truncate(time.Second)
		}
		if k.Policy != nil && err == nil {
			r.values["policy"], err = fromJSON(*k.Policy)
		}
		all = append(all, r)
	}
	return all, err
}

func parseExpiry(text string) (time.Time, error) {
	t, err := userinput.Time(text, time.UTC)
	if err != nil {
		return t, err
	}
	return t.UTC().Truncate(time.Second), nil
}

func checkKey(ctx context.Context, p *planner, want, have *resource) bool {
	if next := p.successorOf(ctx, want.name); next != nil {
		disabling := want.values["disabled"] == true
		if disabling && next.values["disabled"] == false && p.listed(sectionKeys, next.name) == nil {
			p.refuse("disabled", "it was rotated to %s: list that key, and say whether it is disabled", next.name)
		}
		if have == nil || !disabling {
			p.note("key %s of user %s is skipped: it was rotated to %s; list that key in its place", want.name, want.text(keyUser), next.name)
			return false
		}
		want.values = map[string]any{keyUser: want.text(keyUser), "disabled": true} // nothing may extend its grace period
	}
	s := want.secret(keySecret)
	if s.value != "" {
		if err := control.CheckSecret(want.name, s.value); err != nil {
			p.refuse(keySecret, "%v", err)
		}
	}
	expires, limited := want.values["expires"].(time.Time)
	if !want.has("expires") && have != nil {
		expires, limited = have.values["expires"].(time.Time)
	}
	replaced := have != nil && slices.ContainsFunc([]string{"expires", "policy"}, func(name string) bool {
		return want.has(name) && p.differs(p.kind.field(name), want, have)
	})
	switch {
	case limited && expires.Before(time.Now()) && replaced:
		p.refuse("expires", "its expiry is in the past: set a later one, or disable or remove the key")
	case limited && expires.Before(time.Now()):
		p.note("key %s of user %s is skipped: it has expired", want.name, want.text(keyUser))
		return false
	case replaced && s.value == "":
		p.refuse("", "changing expires or policy replaces the key, which needs its secret_key")
	case have == nil && s.missing != "":
		p.note("key %s of user %s is not created: %s", want.name, want.text(keyUser), s.missing)
		return false
	case have == nil && s.value == "":
		p.refuse("", "a new key needs secret_key, such as {env: VARIABLE} or {file: PATH}")
	case have == nil:
	case have.text(keyUser) != want.text(keyUser):
		p.refuse("", "it belongs to user %s: choose another access key, or remove that one first", have.text(keyUser))
	case s.value != "" && have.values["disabled"] == false:
		switch known, same, err := api.TrySecret(ctx, p.client, want.name, s.value); {
		case err != nil:
			p.readErr = err
		case same:
			have.values[keySecret] = s
		case known:
			have.values[keySecret] = secret{value: "not " + s.value}
		}
	}
	if have != nil && have.values["disabled"] == false && p.callerNeeds(ctx, have) && (replaced || want.values["disabled"] == true || s.value != "" && have.secret(keySecret).value != s.value) {
		p.refuse("", "this command uses it: change it with another key")
	}
	return true
}

// endsKey reports whether a step on an existing key removes or replaces it.
func endsKey(s *step) bool { return s.want == nil || len(s.changed) > 1 || !s.changes("disabled") }

// checkDescendants announces the keys that would end with another one, and refuses a file that lists such a key.
func (p *planner) checkDescendants(ctx context.Context) {
	ending := map[*resource]bool{}
	var pruned []*resource
	for _, s := range p.plan.steps {
		if s.kind.section == sectionKeys && s.have != nil && endsKey(s) {
			ending[s.have] = true
			if s.want == nil {
				pruned = append(pruned, s.have)
			}
		}
	}
	rotated := slices.DeleteFunc(pruned, func(key *resource) bool {
		successor := p.held(ctx, sectionKeys, key.text(keySuccessor))
		if successor == nil || ending[successor] {
			return true
		}
		listed := p.listed(sectionKeys, successor.name)
		return listed != nil && listed.values["disabled"] == true // by the time of the removal it is no successor
	})
	for _, key := range rotated { // its descendants outlast it
		delete(ending, key)
	}
	if len(ending) == 0 {
		return
	}
	for _, key := range p.live(ctx, sectionKeys) {
		lineage := p.lineage(ctx, key)
		i := slices.IndexFunc(lineage, func(k *resource) bool { return ending[k] })
		if i <= 0 {
			continue
		}
		if want := p.listed(sectionKeys, key.name); want != nil {
			p.fail(want.line, "key %s: it would end with key %s, from which it was created: take it out of the file, or use 'ais key rotate'", key.name, lineage[i].name)
		} else {
			p.note("key %s of user %s ends with key %s, from which it was created", key.name, key.text(keyUser), lineage[i].name)
		}
	}
}

// lineage returns a key of the cluster, its parent, and so on.
func (p *planner) lineage(ctx context.Context, key *resource) (keys []*resource) {
	for key != nil && !slices.Contains(keys, key) {
		keys = append(keys, key)
		key = p.held(ctx, sectionKeys, key.text(keyParent))
	}
	return keys
}

// writeKey replaces a key to change anything but its state.
func writeKey(ctx context.Context, c *api.Client, s *step) error {
	values := s.merged()
	if s.have == nil || endsKey(s) {
		create := api.AccessKeyCreate{AccessKey: s.want.name}
		if err := toWire(values, &create); err != nil {
			return err
		}
		if s.have != nil {
			if err := endKey(ctx, c, s.want.name); err != nil {
				return err
			}
		}
		if _, err := c.CreateAccessKey(ctx, create); err != nil || values["disabled"] != true {
			return err
		}
	}
	_, err := c.SwitchAccessKey(ctx, s.want.name, values["disabled"] == true)
	return err
}
