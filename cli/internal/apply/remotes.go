package apply

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/xact/remote"
)

func remoteKind() *kind {
	return &kind{section: sectionRemotes, noun: "remote", checkName: control.CheckRemoteName, read: readRemotes, check: checkRemote,
		fields: []field{
			{name: "url", parse: scalar(remote.NormalizeURL), zero: ""},
			{name: "region", parse: scalar(verbatim), zero: "", prune: true},
			{name: "ca", parse: parseCertificates, zero: "", prune: true},
			{name: "access_key", parse: parseSecret},
			{name: "secret_key", parse: parseSecret},
			{name: "session_token", parse: parseSecret},
			{name: "anonymous", parse: scalar(userinput.Bool), zero: false, prune: true},
			{name: "web_identity_file", parse: scalar(verbatim), zero: "", prune: true},
			{name: "role_arn", parse: scalar(verbatim), zero: "", prune: true},
			{name: "sts_url", parse: scalar(optionalURL(remote.NormalizeURL)), zero: "", prune: true},
			{name: "virtual_host", parse: scalar(userinput.Bool), zero: false, prune: true},
			{name: "proxy", parse: scalar(optionalURL(remote.NormalizeProxy)), zero: "", prune: true},
			{name: "proxy_login", parse: parseSecret},
		},
		write: func(ctx context.Context, c *api.Client, s *step) error {
			create := api.RemoteCreate{Name: s.want.name, Force: s.have != nil}
			if err := toWire(s.merged(), &create); err != nil {
				return err
			}
			_, err := c.CreateRemote(ctx, create)
			return err
		},
		keep:   keepRemote,
		remove: func(ctx context.Context, c *api.Client, name string) error { return c.DeleteRemote(ctx, name) },
	}
}

// keepRemote covers the uses that no field of the file shows.
func keepRemote(ctx context.Context, p *planner, have *resource) string {
	for _, user := range nameList(have.values["used_by"]) {
		if !strings.HasPrefix(user, "bucket ") {
			return "it is used by " + user
		}
	}
	for _, b := range p.live(ctx, sectionBuckets) {
		if !p.pruned[b] && strings.HasPrefix(b.text("archive_directory"), have.name+"/") {
			return "bucket " + b.name + " needs it until its archived objects are back"
		}
	}
	return ""
}

func parseCertificates(f *File, n *yaml.Node) (any, error) {
	text, err := parseText(f, n)
	if err != nil || userinput.Off(text) {
		return "", err
	}
	return remote.Certificates(text)
}

func optionalURL(normalize func(string) (string, error)) func(string) (string, error) {
	return func(text string) (string, error) {
		if userinput.Off(text) {
			return "", nil
		}
		return normalize(text)
	}
}

func readRemotes(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
	remotes, err := c.Remotes(ctx)
	for _, r := range remotes {
		values := map[string]any{"url": r.URL, "region": r.Region, "ca": r.CA, "anonymous": r.Anonymous, "web_identity_file": r.WebIdentityFile,
			"role_arn": r.RoleARN, "sts_url": r.STSURL, "virtual_host": r.VirtualHost, "proxy": r.Proxy, "used_by": r.UsedBy}
		hasKeys := !r.Anonymous && r.WebIdentityFile == ""
		for field, has := range map[string]bool{"access_key": hasKeys, "secret_key": hasKeys, "session_token": r.HasSessionToken, "proxy_login": r.HasProxyLogin} {
			if has {
				values[field] = secret{}
			}
		}
		all = append(all, &resource{name: r.Name, values: values})
	}
	return all, err
}

// remoteSecrets are all sent whenever a remote is written. One that the file does not name is dropped then.
func remoteSecrets() []string {
	return []string{"access_key", "secret_key", "session_token", "proxy_login"}
}

func checkRemote(_ context.Context, p *planner, want, have *resource) bool {
	if have == nil && !want.has("url") {
		p.refuse("", "a new remote needs the key url")
		return true
	}
	for _, f := range p.kind.fields {
		if p.Prune && f.prune && have != nil && !want.has(f.name) {
			want.values[f.name] = f.zero
		}
	}
	values := (&step{want: want, have: have}).merged()
	var final control.Remote
	if err := toWire(values, &final); err != nil {
		p.refuse("", "%v", err)
		return true
	}
	sent := have == nil || p.changesPlainField(want, have) || slices.ContainsFunc(remoteSecrets(), func(field string) bool {
		return want.secret(field).value != "" && (p.ResendSecrets || !have.has(field))
	})
	hasKeys := !final.Anonymous && final.WebIdentityFile == ""
	complete := true
	for _, field := range remoteSecrets() {
		s := want.secret(field)
		needed := s.missing != "" || hasKeys && strings.HasSuffix(field, "_key")
		if sent && needed && s.value == "" {
			p.refuse(field, "creating or changing it needs %s: %s", field, cmp.Or(s.missing, "add that key"))
			complete = false
		}
	}
	if final.CA != "" && strings.HasPrefix(final.URL, "http:") {
		p.refuse("ca", "a CA certificate needs an https URL")
		return true
	}
	keys := remote.Keys{Access: want.secret("access_key").value, Secret: want.secret("secret_key").value,
		Token: want.secret("session_token").value, ProxyLogin: want.secret("proxy_login").value}
	if err := remote.Normalize(&final, keys); err != nil && sent && complete {
		p.refuse("", "%v", err)
	}
	return true
}

// changesPlainField reports whether a field other than a secret will change.
func (p *planner) changesPlainField(want, have *resource) bool {
	return slices.ContainsFunc(p.kind.fields, func(f field) bool {
		_, hidden := want.values[f.name].(secret)
		return !hidden && (want.has(f.name) || p.Prune && f.prune) && show(want.value(&f)) != show(have.value(&f))
	})
}
