package manifest

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/jobs/remote"
)

func remoteKind() *kind {
	return &kind{section: sectionRemotes, noun: "remote", checkName: control.CheckRemoteName, read: readRemotes, check: checkRemote,
		fields: []field{
			{name: "url", parse: scalar(remote.NormalizeURL), zero: ""},
			{name: "region", parse: scalar(verbatim), zero: "", prune: true},
			{name: "ca", parse: parseCertificates, zero: "", prune: true},
			{name: "access_key", parse: parseSecret},
			{name: "secret_key", parse: parseSecret},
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
	if err != nil || saysNone(text) {
		return "", err
	}
	return remote.Certificates(text)
}

func readRemotes(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
	remotes, err := c.Remotes(ctx)
	for _, r := range remotes {
		all = append(all, &resource{name: r.Name, values: map[string]any{"url": r.URL, "region": r.Region, "ca": r.CA,
			"access_key": secret{}, "secret_key": secret{}, "used_by": r.UsedBy}})
	}
	return all, err
}

func checkRemote(_ context.Context, p *planner, want, have *resource) bool {
	if have == nil && !want.has("url") {
		p.refuse("", "a new remote needs the key url")
	}
	if want.text("ca") != "" && strings.HasPrefix(want.text("url"), "http:") {
		p.refuse("ca", "a CA certificate needs an https URL")
	}
	sent := have == nil || p.changesPlainField(want, have) || p.ResendSecrets && want.secret("access_key").value+want.secret("secret_key").value != ""
	for _, field := range []string{"access_key", "secret_key"} {
		if s := want.secret(field); sent && s.value == "" {
			p.refuse(field, "creating or changing it needs %s: %s", field, cmp.Or(s.missing, "add that key"))
		}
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
