package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/drivesource"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/internal/userinput"
)

// driveFlags are the flags of 'ais import --drive'.
type driveFlags struct{ dir, listen string }

func importDrive(ctx context.Context, s Surroundings, g *globals, flags driveFlags, o serverimport.Options) error {
	if err := g.resolve(); err != nil {
		return err
	}
	if err := g.checkKeys(); err != nil {
		return err
	}
	r, err := g.client(io.Discard, nil, &g.hosts) // the report has the warnings of the jobs
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(flags.dir)
	if err != nil {
		return err
	}
	drive, err := miniodrive.Open(dir)
	if err != nil {
		return err
	}
	defer func() { _ = drive.Close() }()
	m := &driveimport.Import{Drive: drive, Client: r.Client, Root: userinput.Variable(s.Getenv("MINIO_ROOT_USER")),
		AcceptDifferences: o.AcceptDifferences, Progress: importProgress(s, g), Checked: walkProgress(s, g, "checking for changes")}
	if m.Address, err = driveAddress(ctx, r, g.endpoint, flags.listen); err != nil {
		return err
	}
	if m.Survey, err = drive.Survey(ctx, walkProgress(s, g, "surveying")); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(m.Survey.Variables)) {
		m.Notes = append(m.Notes, serverimport.Note{Kind: driveimport.KindSetting, Name: name,
			Reason: "MinIO has stored this setting, which an import does not apply to a running cluster: set its key with 'ais config cluster'"})
	}
	if o.DryRun {
		report, err := m.Plan(ctx)
		if err != nil {
			return err
		}
		return printImport(s, g, report, true)
	}
	result, err := m.Run(ctx)
	if result != nil {
		if err := printImport(s, g, result.Report, false); err != nil {
			return err
		}
	}
	if err != nil {
		return fmt.Errorf("the import is incomplete and can be repeated: %w", err)
	}
	return concludeDrive(s, g, driveimport.Removal(dir, m.Survey, result.Notes, result.Lacking), result)
}

// driveAddress returns the address of this machine at which the nodes are to read the drive.
func driveAddress(ctx context.Context, r *remote, endpoint, listen string) (netip.AddrPort, error) {
	if listen != "" {
		address, err := netip.ParseAddrPort(listen)
		if err != nil || address.Addr().IsUnspecified() {
			return address, usagef("--listen %q: want an IP address of this machine and a port, such as 192.0.2.7:9400", listen)
		}
		return address, nil
	}
	cluster, err := r.Cluster(ctx)
	if err != nil {
		return netip.AddrPort{}, err
	}
	var machines []string
	for _, n := range cluster.Nodes {
		machines = append(machines, n.Addresses.Cluster)
	}
	if u, err := url.Parse(endpoint); err == nil { // the nodes may know each other only by loopback addresses
		machines = append(machines, net.JoinHostPort(u.Hostname(), "80"))
	}
	return netip.AddrPortFrom(drivesource.RouteTo(ctx, machines), 0), nil
}

func walkProgress(s Surroundings, g *globals, step string) func(keys int64) {
	printed := time.Now()
	return func(keys int64) {
		if !g.json && time.Since(printed) >= importLineEvery {
			printed = time.Now()
			notice(s.Stderr, "%s: %d keys so far", step, keys)
		}
	}
}

// concludeDrive says how to delete MinIO's files, unless they hold something that the cluster lacks.
func concludeDrive(s Surroundings, g *globals, removal string, result *driveimport.Result) error {
	if result.Lacking {
		return ais.Errorf(ais.Corrupt, "some objects were not imported, as listed above; all others were. Keep MinIO's files until you have saved what you need")
	}
	if g.json || removal == "" {
		return nil
	}
	notice(s.Stdout, "MinIO's files are unchanged. Once you have checked the copy, delete them with: %s", removal)
	return nil
}
