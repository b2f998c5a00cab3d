package thrash

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	rest "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/block/initiator"
)

const (
	devicesMax = 16
	// A device consists of cells, which are dealt to its lanes in turn. A cell is two and a half chunks, so lanes share chunks.
	lanes        = 4
	cellSectors  = 80
	cells        = 128
	chunkSectors = 32
	// commandMax is how long a host waits for a command or a login before it drops the connection.
	commandMax = 12 * time.Second
	// sessionMax is the longest session. It ends with commands in flight, as when a host crashes.
	sessionMax = 8 * time.Second
	laneRest   = 5 * time.Millisecond

	senseMediumError = 3
)

// host is an iSCSI initiator that writes, discards and reads one device. It does not repeat an interrupted write, so
// that it notices one that lands late.
type host struct {
	*run
	device   rest.Device
	random   *rand.Rand
	sequence atomic.Uint32
	content  *sectors

	snapshot *rest.DeviceSnapshot // nil while there is none
	frozen   *sectors             // its content
	taken    int
}

// administer calls do with a client of the nodes in turn, until one is not unavailable.
func (r *run) administer(ctx context.Context, do func(context.Context, *rest.Client) error) error {
	last := errors.New("no node is running")
	for _, m := range r.fleet.running() {
		c, err := rest.New(rest.Options{Endpoint: "http://" + m.listen(publicPort), AccessKey: r.fleet.access, Secret: r.fleet.secret})
		if err != nil {
			return err
		}
		one, cancel := context.WithTimeout(ctx, clusterMax)
		last = do(one, c)
		late := one.Err() != nil
		cancel()
		c.Close()
		if last == nil || !late && !ais.IsKind(last, ais.Unavailable) || ctx.Err() != nil {
			break
		}
	}
	return last
}

func (r *run) createDevices(ctx context.Context) error {
	for i := range r.Devices {
		h := &host{run: r, random: rand.New(rand.NewPCG(r.Seed, 0xb10c+uint64(i))), content: newSectors(r.number+uint32(i), cells*cellSectors, &r.fleet.absences)}
		// Three copies have failure cases that two do not.
		create := rest.DeviceCreate{Name: fmt.Sprintf("thrash-%d", i), Size: cells * cellSectors * sectorSize, Copies: 2 + i%2, ChunkSize: chunkSectors * sectorSize, Open: true}
		err := r.until(ctx, formMax, "a block device", func(*rest.Cluster) error {
			return r.administer(ctx, func(ctx context.Context, c *rest.Client) error {
				d, err := c.CreateDevice(ctx, create)
				if ais.IsKind(err, ais.Exists) {
					d, err = c.Device(ctx, create.Name)
				}
				h.device = *d
				return err
			})
		})
		if err != nil {
			return err
		}
		r.hosts = append(r.hosts, h)
	}
	return nil
}

// work runs one session after the other until ctx ends.
func (h *host) work(ctx context.Context) {
	for ctx.Err() == nil {
		conn := h.login(ctx, h.device.Target)
		if conn == nil {
			_ = flow.Sleep(ctx, askEvery)
			continue
		}
		crash := time.AfterFunc(time.Duration(h.random.Int64N(int64(sessionMax))), func() { _ = conn.Close() }) // Close cannot fail
		var running sync.WaitGroup
		for lane := range lanes {
			random := rand.New(rand.NewPCG(h.random.Uint64(), 0))
			running.Go(func() {
				for h.command(ctx, conn, lane, random) && flow.Sleep(ctx, max(h.Think, laneRest)) == nil {
				}
			})
		}
		running.Wait()
		crash.Stop()
		_ = conn.Close()
		if h.random.IntN(3) == 0 {
			h.turnSnapshot(ctx)
		}
	}
}

// login asks the portal of a random node. It returns nil if that fails.
func (h *host) login(ctx context.Context, target string) *initiator.Conn {
	members := h.fleet.running()
	if len(members) == 0 {
		return nil
	}
	one, cancel := context.WithTimeout(ctx, commandMax)
	defer cancel()
	conn, err := initiator.Dial(one, initiator.Config{Portal: members[h.random.IntN(len(members))].listen(portalPort), Target: target,
		Name: "iqn.2026-01.internal.ais.thrash:" + h.device.Name})
	if ctx.Err() == nil {
		h.ledger.request("block login", 1, err != nil)
	}
	if err != nil {
		return nil
	}
	return conn
}

// command runs one command within a cell of a lane, and reports whether the session goes on.
func (h *host) command(load context.Context, conn *initiator.Conn, lane int, random *rand.Rand) bool {
	ctx, cancel := context.WithTimeout(load, commandMax)
	defer cancel()
	cell, skip := (random.IntN(cells/lanes)*lanes+lane)*cellSectors, random.IntN(cellSectors)
	first, count := cell+skip, 1+random.IntN(cellSectors-skip)
	choice := random.IntN(10)
	if choice < 4 || random.IntN(4) == 0 {
		first, count = cell, cellSectors
	}
	p, offset := make([]byte, count*sectorSize), int64(first)*sectorSize
	began := h.fleet.absences.now()
	var kind string
	var err error
	switch {
	case choice < 4:
		if kind, err = "block read", conn.Read(ctx, offset, p); err == nil {
			h.judge(h.device.Name, h.content.check(p, first, began))
		}
	case choice < 5:
		kind, err = "block discard", conn.Discard(ctx, offset, int64(len(p)))
		h.content.wrote(first, count, 0, began, err)
	default:
		sequence := h.sequence.Add(1)
		h.content.fill(p, first, sequence)
		kind, err = "block write", conn.Write(ctx, offset, p)
		h.content.wrote(first, count, sequence, began, err)
	}
	if load.Err() == nil {
		h.ledger.request(kind, 1, err != nil)
	}
	return err == nil || h.refused(load, err)
}

// refused counts an error that the target has reported, and is false for any other.
func (h *host) refused(ctx context.Context, err error) bool {
	status, ok := errors.AsType[*initiator.StatusError](err)
	if !ok {
		return false
	}
	h.ledger.failure(fmt.Sprintf("block sense %x/%04x", status.Key, status.Code))
	if status.Key == senseMediumError { // forgetting a node may take a device offline, though no fault here loses data
		_ = h.administer(ctx, func(ctx context.Context, c *rest.Client) error { // repeated at the next such error
			_, err := c.ChangeDevice(ctx, h.device.Name, rest.DeviceChange{AcceptLoss: true})
			return err
		})
	}
	_ = flow.Sleep(ctx, askEvery)
	return true
}

func (h *host) judge(name string, v *Violation) {
	if v != nil {
		v.Key, v.Message = name, "device "+name+": "+v.Message
		h.ledger.violation(v)
	}
}

// turnSnapshot takes a snapshot, or checks and removes the one that there is. A failure leaves that to the next turn.
func (h *host) turnSnapshot(ctx context.Context) {
	if h.snapshot != nil {
		if h.readAll(ctx, h.snapshot.Target, h.frozen) == nil {
			name := h.snapshot.Name
			h.snapshot = nil
			err := h.administer(ctx, func(ctx context.Context, c *rest.Client) error {
				return c.DeleteSnapshot(ctx, h.device.Name, name, true)
			})
			h.ledger.request("block unsnapshot", 1, err != nil)
		}
		return
	}
	err := h.administer(ctx, func(ctx context.Context, c *rest.Client) error {
		h.taken++ // an attempt that got no answer may still take its snapshot later
		name := fmt.Sprint("s", h.taken)
		d, err := c.CreateSnapshot(ctx, h.device.Name, name)
		for i := range d.Snapshots {
			if d.Snapshots[i].Name == name {
				h.snapshot, h.frozen = &d.Snapshots[i], h.content.clone()
			}
		}
		return err
	})
	h.ledger.request("block snapshot", 1, err != nil)
}

// readAll checks all of the device, or of its snapshot.
func (h *host) readAll(ctx context.Context, target string, content *sectors) error {
	conn := h.login(ctx, target)
	if conn == nil {
		return errors.New("cannot log in")
	}
	defer func() { _ = conn.Close() }()
	const step = 8 * cellSectors
	p := make([]byte, step*sectorSize)
	for first := 0; first < cells*cellSectors; first += step {
		one, cancel := context.WithTimeout(ctx, commandMax)
		began := h.fleet.absences.now()
		err := conn.Read(one, int64(first)*sectorSize, p)
		cancel()
		if err != nil {
			h.refused(ctx, err)
			return err
		}
		h.judge(target, content.check(p, first, began))
	}
	return nil
}

// finish checks the device and its snapshot in the healed cluster.
func (h *host) finish(ctx context.Context) {
	err := h.until(ctx, healMax, "device "+h.device.Name+" can be read", func(*rest.Cluster) error {
		if err := h.readAll(ctx, h.device.Target, h.content); err != nil || h.snapshot == nil {
			return err
		}
		return h.readAll(ctx, h.snapshot.Target, h.frozen)
	})
	if err != nil && ctx.Err() == nil {
		h.ledger.violation(&Violation{Kind: Unhealed, Message: err.Error()})
	}
}
