package hdd

import (
	"errors"
	"math/rand/v2"
	"net/rpc"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
)

// rackCommand is the first argument of a rack's process. The second is its directory.
const rackCommand = "hdd-rack"

// Main runs the tests or, in the process of a rack, its drives.
func Main(m *testing.M) error {
	if len(os.Args) == 3 && os.Args[1] == rackCommand {
		return serveRack(os.Args[2])
	}
	m.Run()
	return nil
}

// serveRack answers calls until the test process closes the socket or ends. Then it cleans up.
func serveRack(dir string) error {
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	s := &rackServer{drives: map[string]*drive{}, gate: newFlushGate()}
	calls := rpc.NewServer()
	if err := calls.RegisterName("Rack", s); err != nil {
		return err
	}
	calls.ServeConn(os.Stdin)
	s.gate.open()
	for _, d := range s.drives {
		d.setSlowness(Instant)
	}
	if err := removeMounts(dir); err != nil {
		return err
	}
	s.running.Wait() // until the kernel has released every image
	return os.RemoveAll(dir)
}

// removeMounts unmounts a rack's filesystems. Removing a mount point also ends its copies in other mount namespaces.
func removeMounts(dir string) error {
	points, err := filepath.Glob(filepath.Join(dir, mountsFolder, "*"))
	for _, point := range points {
		// The last unmount writes to the drive, so another process must wait for it. Remove fails if a mount is left.
		_ = exec.Command("umount", "--lazy", "--no-canonicalize", point).Run()
		err = errors.Join(err, os.Remove(point))
	}
	return err
}

// rackServer has the calls of a rack's process.
type rackServer struct {
	running sync.WaitGroup
	gate    *flushGate

	mu     sync.Mutex
	drives map[string]*drive // by the mount point of the image
}

type slownessCall = struct {
	Drive    string
	Slowness Slowness
}

type addCall = struct {
	Drive    string
	Model    Model
	Volatile bool
}

type cutCall = struct {
	Drives []string
	Seed   uint64
}

func (s *rackServer) Add(call addCall, _ *struct{}) error {
	if !slices.Contains([]Model{Plain, Cached, Cloud}, call.Model) {
		return errors.New("the disk model must be plain, cached or cloud")
	}
	d := newDrive(call.Model)
	if call.Volatile {
		d = newVolatileDrive(s.gate)
	}
	server, err := mountImage(call.Drive, d)
	if err != nil {
		return err
	}
	s.running.Go(d.run)
	s.running.Go(func() {
		server.Wait()
		d.stop()
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drives[call.Drive] = d
	return nil
}

func (s *rackServer) SetSlowness(call slownessCall, _ *struct{}) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drives[call.Drive].setSlowness(call.Slowness)
	return nil
}

func (s *rackServer) Counts(drives []string, sum *Counts) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range drives {
		*sum = sum.Plus(s.drives[name].counts())
	}
	return nil
}

func (s *rackServer) NextFlush(_ struct{}, waits *bool) error {
	*waits = s.gate.next()
	return nil
}

func (s *rackServer) CutPower(call cutCall, lostPages *int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	random := rand.New(rand.NewPCG(call.Seed, 0))
	for _, name := range call.Drives {
		*lostPages += s.drives[name].cutPower(random)
	}
	s.gate.open()
	return nil
}

func (s *rackServer) RestorePower(drive string, _ *struct{}) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drives[drive].restorePower()
	return nil
}
