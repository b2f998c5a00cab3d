//go:build linux

package firststart

import (
	"cmp"
	"context"
	"io"
	"net/netip"

	"github.com/ais/ais/ais/node"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/minioserver"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// started is a node.Greeter that wakes a waiter.
type started chan struct{}

func (s started) Greet() { flow.Wake(s) }

// copy runs the server's node where no client finds it, and imports the drive.
func (s *Server) copy(ctx context.Context, r *record, m *driveimport.Import) error {
	config, err := s.privateConfig(ctx)
	if err != nil {
		return err
	}
	plan := *s.Around.Plan
	plan.Buckets = nil // one of them would be public or in the way
	plan.Folders = nil
	plan.Drives = nil
	plan.Hosts = nil
	ready := make(started, 1)
	around := node.Surroundings{Log: s.Around.Log.With("during", "takeover"), Announce: io.Discard, Version: s.Around.Version, Machine: s.Around.Machine,
		Plan: &plan, Greeter: ready}
	m.Client, err = api.New(api.Options{Endpoint: "http://" + config.Listen, AccessKey: plan.AccessKey, Secret: plan.SecretKey,
		Region: cmp.Or(plan.Settings[control.S3Region], plan.Defaults[control.S3Region])})
	if err != nil {
		return err
	}
	m.Root = plan.AccessKey
	m.Address = netip.MustParseAddrPort("127.0.0.1:0")
	m.AcceptDifferences = true

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() {
		defer stop()
		ended <- node.Run(ctx, config, around)
	}()
	err = context.Canceled
	if flow.Wait(ctx, ready) {
		err = s.importDrive(ctx, r, m)
	}
	stop()
	return cmp.Or(<-ended, err)
}

func (s *Server) privateConfig(ctx context.Context) (node.Config, error) {
	c := s.Config
	addresses, err := minioserver.LoopbackAddresses(ctx, 4)
	if err != nil {
		return c, err
	}
	c.Listen = addresses[0]
	c.Cluster = addresses[1]
	c.Gossip = addresses[2]
	c.Admin = addresses[3]
	c.Bootstrap = nil
	c.Advertise = ""
	c.ClusterAdvertise = ""
	c.Console = node.ConsoleOff
	c.Loopback = ""
	c.TLSCert = ""
	c.TLSKey = ""
	c.ISCSI = false
	c.ISCSIPortal = ""
	c.ISCSIAccess = ""
	c.ISCSIAdvertise = ""
	return c, nil
}

func (s *Server) importDrive(ctx context.Context, r *record, m *driveimport.Import) error {
	m.Copied = func(result *driveimport.Result) error {
		r.note(result)
		return s.saveRecord(r)
	}
	run := m.Run
	if r.Stage == moving {
		run = (&driveimport.Move{Import: m, Room: s.room, Cramped: s.warnCramped}).Run
	}
	result, err := run(ctx)
	if err != nil {
		return err
	}
	r.note(result)
	return nil
}
