package cli

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/internal/minio/minioiam"
	"github.com/ais/ais/cli/internal/minio/serverimport"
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
			report, err := serverimport.ImportUsers(c.Context(), r.Client, export, dry)
			if err != nil {
				return fmt.Errorf("the import is incomplete and can be repeated: %w", err)
			}
			return printUserReport(s, g, report, dry)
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

func printUserReport(s Surroundings, g *globals, m *serverimport.UserReport, dry bool) error {
	if g.json {
		return printJSON(s.Stdout, m)
	}
	verb := "imported"
	if dry {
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
