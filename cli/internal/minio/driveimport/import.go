package driveimport

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/drivesource"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/internal/flow"
)

const watchEvery = time.Second

// Import is the import of one surveyed drive.
type Import struct {
	Drive  *miniodrive.Drive
	Survey *miniodrive.Survey
	Client *api.Client
	// Root is the name of MinIO's root user, or "".
	Root string
	// Address is where the nodes reach this process. The port may be 0.
	Address netip.AddrPort
	// AcceptDifferences also makes a bucket writable that lacks objects which the drive returns without an error.
	AcceptDifferences bool
	// Notes are added to those of the result.
	Notes []serverimport.Note
	// Progress may be nil.
	Progress func(serverimport.Progress)
	// Checked may be nil. It gets the progress of the check for changes, which follows the copy.
	Checked func(keys int64)
	// Copied may be nil. It gets the result so far, before any bucket becomes writable.
	Copied func(*Result) error
}

// remote is the same for all runs, because each imported version is marked with it.
func (m *Import) remote() string {
	sum := sha256.Sum256([]byte(m.Drive.ID))
	return fmt.Sprintf("minio-%x", sum[:4])
}

// Plan returns what Run would do, and changes nothing.
func (m *Import) Plan(ctx context.Context) (*serverimport.Report, error) {
	inventory, err := m.inventory()
	if err != nil {
		return nil, err
	}
	return serverimport.Run(ctx, m.Client, inventory, serverimport.Options{Remote: m.remote(), DryRun: true})
}

// Run copies the drive and makes its buckets writable. With an error it may also return a result.
func (m *Import) Run(ctx context.Context) (*Result, error) {
	if miniodrive.Moved(m.Drive.Dir) { // the final pass would take its moved keys for deleted
		return nil, ais.Errorf(ais.Precondition, "the objects of MinIO's drive %s are being moved or have been moved to ais: run 'ais server %[1]s', "+
			"and copy them from there", m.Drive.Dir)
	}
	return m.serve(ctx, m.copy)
}

// serve lets the nodes read the drive while work runs.
func (m *Import) serve(ctx context.Context, work func(context.Context, *serverimport.Inventory, *drivesource.Source) (*Result, error)) (*Result, error) {
	inventory, err := m.inventory()
	if err != nil {
		return nil, err
	}
	source, err := drivesource.New(m.Drive, m.Survey)
	if err != nil {
		return nil, err
	}
	port, err := drivesource.Listen(ctx, m.Address)
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "cannot serve the drive to the nodes: %w", err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	server := &http.Server{Handler: source, ReadHeaderTimeout: time.Minute, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}
	defer func() { _ = server.Close() }()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	running.Go(func() { stop(server.Serve(port)) })
	running.Go(func() { stop(m.watch(ctx)) })

	var result *Result
	_, err = m.Client.CreateRemote(ctx, api.RemoteCreate{Name: m.remote(), URL: port.URL, CA: port.CA,
		AccessKey: source.Key.AccessKey, SecretKey: source.Key.Secret, Force: true})
	if err != nil {
		err = fmt.Errorf("let the nodes read the drive at %s: %w", port.URL, err)
	} else {
		result, err = work(ctx, inventory, source)
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return result, err
}

// watch returns when MinIO is active on the drive.
func (m *Import) watch(ctx context.Context) error {
	for flow.Poll(ctx, watchEvery) {
		if !m.Drive.Activity().Equal(m.Survey.State.Activity) {
			return m.Drive.Changed()
		}
	}
	return nil
}

func (m *Import) copy(ctx context.Context, inventory *serverimport.Inventory, source *drivesource.Source) (*Result, error) {
	report, err := m.copyReadOnly(ctx, inventory, source, serverimport.Options{Progress: m.Progress})
	if err != nil {
		return m.result(report, source), err
	}
	if err := m.checkUnchanged(ctx); err != nil {
		return nil, err
	}
	if m.Copied != nil {
		if err := m.Copied(m.result(report, source)); err != nil {
			return nil, err
		}
	}
	report, err = m.finish(ctx, inventory, serverimport.Options{Progress: m.finishing})
	return m.result(report, source), err
}

// copyReadOnly copies all buckets. It does so again without the versions that have proved damaged, because newer ones may
// have waited for them. A bucket that stays incomplete is no error yet.
func (m *Import) copyReadOnly(ctx context.Context, inventory *serverimport.Inventory, source *drivesource.Source, o serverimport.Options) (*serverimport.Report, error) {
	o.Remote = m.remote()
	for {
		known := len(source.Damaged())
		report, err := serverimport.Run(ctx, m.Client, inventory, o)
		if report == nil || !ais.IsKind(err, ais.Precondition) {
			return report, err
		}
		if len(source.Damaged()) == known {
			return report, nil
		}
	}
}

// finish makes the buckets writable.
func (m *Import) finish(ctx context.Context, inventory *serverimport.Inventory, o serverimport.Options) (*serverimport.Report, error) {
	o.Remote = m.remote()
	o.Final = true
	o.AcceptDifferences = m.AcceptDifferences
	report, err := serverimport.Run(ctx, m.Client, inventory, o)
	if err == nil {
		err = m.Client.DeleteRemote(ctx, m.remote())
	}
	return report, err
}

// finishing reports the progress of the final run, which has nothing left to copy.
func (m *Import) finishing(p serverimport.Progress) {
	if p.Step != serverimport.StepDone {
		p.Step = serverimport.StepCompare
	}
	p.Bytes = p.BytesTotal
	if m.Progress != nil {
		m.Progress(p)
	}
}

// checkUnchanged also finds the changes that watch cannot see, such as those of another program.
func (m *Import) checkUnchanged(ctx context.Context) error {
	now, err := m.Drive.State(ctx, m.Checked)
	if err == nil && (now.Digest != m.Survey.State.Digest || !now.Activity.Equal(m.Survey.State.Activity)) {
		return m.Drive.Changed()
	}
	return err
}
