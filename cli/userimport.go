package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minioiam"
)

func newUserImport(s Surroundings, g *globals) *cobra.Command {
	var dry bool
	c := &cobra.Command{
		Use:   "import FILE|DIR|-",
		Short: "Import users, keys, groups and policies from MinIO",
		Long: `Import the zip file that 'mc admin cluster iam export' writes, or a directory with its content.
Users keep their keys. No user gets a permission that it lacked in MinIO; the command lists what it leaves out.

Existing users, groups and policies stay as they are. A group or policy whose name is taken by a different
one gets the prefix minio-. Repeating the command updates the users that it has created earlier.`,
		Example: "  mc admin cluster iam export old\n  ais user import old-iam-info.zip --dry-run",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			export, err := readIAMExport(s, args[0])
			if err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			run := iamImport{remote: r, plan: export.Plan(), dry: dry, Users: []string{}, Groups: map[string]string{}, Policies: map[string]string{}}
			if err := run.apply(c.Context()); err != nil {
				return fmt.Errorf("the import is incomplete and can be repeated: %w", err)
			}
			return run.print(s, g)
		},
	}
	c.Flags().BoolVar(&dry, "dry-run", false, "show what would be imported and change nothing")
	return c
}

func readIAMExport(s Surroundings, name string) (*minioiam.Export, error) {
	var b []byte
	var err error
	if name == "-" {
		b, err = io.ReadAll(io.LimitReader(s.Stdin, minioiam.BytesMax))
	} else if info, _ := os.Stat(name); info != nil && info.IsDir() {
		return minioiam.Read(os.DirFS(name))
	} else {
		b, err = os.ReadFile(name)
	}
	if err != nil {
		return nil, err
	}
	return minioiam.ReadZip(b)
}

// iamImport carries out a plan. Its exported fields are the report.
type iamImport struct {
	remote *remote
	plan   *minioiam.Plan
	dry    bool
	// failed holds "policy NAME" and "group NAME" for those that are not as in MinIO. They may deny something, so their
	// users get no access.
	failed map[string]bool

	Users    []string          `json:"users"`
	Groups   map[string]string `json:"groups"`   // the name in ais, by the name in MinIO
	Policies map[string]string `json:"policies"` // likewise
	Notes    []minioiam.Note   `json:"notes"`
}

func (m *iamImport) apply(ctx context.Context) error {
	m.failed = map[string]bool{}
	for _, step := range []func(context.Context) error{m.importPolicies, m.importGroups, m.importUsers} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	m.Notes = append([]minioiam.Note{}, m.plan.Notes...)
	slices.SortStableFunc(m.Notes, func(a, b minioiam.Note) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	return nil
}

// refused notes that the cluster does not accept one item. It returns any other error.
func (m *iamImport) refused(kind, name string, err error) error {
	if !ais.IsKind(err, ais.Invalid) && !ais.IsKind(err, ais.Exists) {
		return err
	}
	m.failed[kind+" "+name] = true
	m.plan.Note(kind, name, "not imported: %v", err)
	return nil
}

// place stores content under the first name that is free or already has it, so that nothing in use changes its meaning.
func (m *iamImport) place(kind, name, content string, existing, placed map[string]string, put func(name string) error) error {
	sum := sha256.Sum256([]byte(content))
	for _, candidate := range []string{name, "minio-" + name, fmt.Sprintf("minio-%s-%x", name, sum[:4])} {
		old, taken := existing[candidate]
		if taken && old != content {
			continue
		}
		if !taken && !m.dry {
			if err := put(candidate); err != nil {
				return m.refused(kind, name, err)
			}
		}
		if existing[candidate], placed[name] = content, candidate; candidate != name {
			m.plan.Note(kind, name, "imported as %s, because ais has a different %s of this name", candidate, kind)
		}
		return nil
	}
	return m.refused(kind, name, ais.Errorf(ais.Exists, "its name is taken"))
}

func (m *iamImport) importPolicies(ctx context.Context) error {
	all, err := m.remote.Policies(ctx)
	if err != nil {
		return err
	}
	existing := map[string]string{}
	for _, p := range all {
		compact, err := json.Marshal(p.Document)
		if err != nil {
			return err
		}
		existing[p.Name] = string(compact)
	}
	for _, p := range m.plan.Policies {
		if m.failed["policy "+p.Name] = p.Broken; p.Document == nil {
			continue
		}
		put := func(name string) error { _, err := m.remote.PutPolicy(ctx, name, p.Document); return err }
		if err := m.place("policy", p.Name, string(p.Document), existing, m.Policies, put); err != nil {
			return err
		}
	}
	return nil
}

// renamed returns the names in ais of policies or groups, and the first that has failed.
func (m *iamImport) renamed(kind string, names []string, placed map[string]string) (found []string, failed string) {
	found = []string{}
	for _, name := range names {
		if m.failed[kind+" "+name] {
			return []string{}, kind + " " + name
		}
		if placed[name] != "" {
			found = append(found, placed[name])
		}
	}
	slices.Sort(found)
	return slices.Compact(found), ""
}

func (m *iamImport) importGroups(ctx context.Context) error {
	all, err := m.remote.Groups(ctx)
	if err != nil {
		return err
	}
	existing := map[string]string{}
	for _, g := range all {
		existing[g.Name] = fmt.Sprint(slices.Sorted(slices.Values(g.Policies)))
	}
	for _, g := range m.plan.Groups {
		policies, failed := m.renamed("policy", g.Policies, m.Policies)
		if failed != "" {
			err = m.refused("group", g.Name, ais.Errorf(ais.Invalid, "it depends on %s", failed))
		} else {
			put := func(name string) error { _, err := m.remote.PutGroup(ctx, name, policies); return err }
			err = m.place("group", g.Name, fmt.Sprint(policies), existing, m.Groups, put)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// importedID is the canonical id of an imported user. It tells a later import which users are its own.
func importedID(name string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte("minio user "+name)))
}

func (m *iamImport) importUsers(ctx context.Context) error {
	all, err := m.remote.Users(ctx)
	if err != nil {
		return err
	}
	existing, owners := map[string]*api.User{}, map[string]string{}
	for i, u := range all {
		existing[u.Name] = &all[i]
		for _, key := range u.Keys {
			owners[key] = u.Name
		}
	}
	for _, u := range m.plan.Users {
		old := existing[u.Name]
		delete(existing, u.Name)
		switch {
		case old != nil && old.ID != importedID(u.Name):
			err = ais.Errorf(ais.Exists, "ais has another user of this name")
		case cmp.Or(owners[u.Name], u.Name) != u.Name:
			err = ais.Errorf(ais.Exists, "its access key belongs to %s in ais", owners[u.Name])
		default:
			err = m.importUser(ctx, u, old, owners)
		}
		if err == nil {
			m.Users = append(m.Users, u.Name)
		} else if err := m.refused("user", u.Name, err); err != nil {
			return err
		}
	}
	for name, u := range existing {
		if u.ID == importedID(name) {
			m.plan.Note("user", name, "it is from an earlier import and not in this export; remove it with 'ais user rm' if it is obsolete")
		}
	}
	return nil
}

// importUser gives a user its permissions last, so that a key which is to be disabled never has any.
func (m *iamImport) importUser(ctx context.Context, u minioiam.User, old *api.User, owners map[string]string) (err error) {
	policies, failedPolicy := m.renamed("policy", u.Policies, m.Policies)
	groups, failedGroup := m.renamed("group", u.Groups, m.Groups)
	failed := cmp.Or(failedPolicy, failedGroup)
	if failed != "" {
		policies, groups = []string{}, []string{}
		m.plan.Note("user", u.Name, "its keys are disabled and it has no policies, because it depends on %s", failed)
	}
	if old != nil {
		for _, key := range old.Keys {
			if !slices.ContainsFunc(u.Keys, func(k minioiam.Key) bool { return k.Access == key }) {
				m.plan.Note("key", key, "%s has it in ais but not from this export; remove it with 'ais key rm' if it is obsolete", u.Name)
			}
		}
	}
	if m.dry {
		return nil
	}
	none := []string{}
	if old == nil {
		_, err = m.remote.CreateUser(ctx, api.UserCreate{Name: u.Name, ID: importedID(u.Name), Policies: &none, AccessKey: u.Keys[0].Access, SecretKey: u.Keys[0].Secret})
	} else {
		_, err = m.remote.ChangeUser(ctx, u.Name, api.UserChange{Policies: &none, Groups: &none})
	}
	for i, key := range u.Keys {
		if err == nil && (i > 0 || old != nil) {
			if err = m.putKey(ctx, u.Name, key, owners); err != nil {
				err = m.refused("key", key.Access, err)
				continue
			}
		}
		if err == nil && (key.Disabled || failed != "") {
			_, err = m.remote.SwitchAccessKey(ctx, key.Access, true)
		}
	}
	if err == nil {
		_, err = m.remote.ChangeUser(ctx, u.Name, api.UserChange{Policies: &policies, Groups: &groups})
	}
	return err
}

// putKey creates a key. One that the user has already is replaced, because its secret cannot be compared.
func (m *iamImport) putKey(ctx context.Context, user string, key minioiam.Key, owners map[string]string) error {
	if owners[key.Access] == user {
		if err := m.remote.DeleteAccessKey(ctx, key.Access); err != nil {
			return err
		}
	}
	_, err := m.remote.CreateAccessKey(ctx, api.AccessKeyCreate{User: user, AccessKey: key.Access, SecretKey: key.Secret, Expires: key.Expires, Policy: key.Policy})
	return err
}

func (m *iamImport) print(s Surroundings, g *globals) error {
	if g.json {
		return printJSON(s.Stdout, m)
	}
	verb := "imported"
	if m.dry {
		verb = "would import"
	}
	notice(s.Stdout, "%s users: %d, groups: %d, policies: %d", verb, len(m.Users), len(m.Groups), len(m.Policies))
	if len(m.Notes) == 0 {
		return nil
	}
	t := table{headers: []string{"KIND", "NAME", "NOTE"}}
	for _, n := range m.Notes {
		t.add(n.Kind, n.Name, n.Reason)
	}
	return t.print(s.Stdout, !g.noHeaders)
}
