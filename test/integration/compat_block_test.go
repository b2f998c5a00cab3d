package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/block/initiator"
	"github.com/ais/ais/test/testport"
)

const (
	compatDeviceBytes = 1 << 20
	compatInitiator   = "iqn.2026-01.internal.ais.test:host"
	compatCHAPUser    = "host"
	compatCHAPSecret  = "sixteen-letters!"
)

// compatDevices is a block device with snapshots and a clone.
type compatDevices struct {
	*releaseData
	device  string            // its iSCSI target
	content map[string][]byte // by iSCSI target
	uses    int
}

// serveISCSI gives a node that has not started yet a portal.
func (d *releaseData) serveISCSI(n *node) {
	port := testport.Take(d.t, 2)
	d.portals[n] = fmt.Sprint("127.0.0.1:", port)
	n.args = append(n.args, "--iscsi-portal", d.portals[n], "--iscsi-access", fmt.Sprint("127.0.0.1:", port+1))
}

func (d *releaseData) storeDevices() {
	b, n := &compatDevices{releaseData: d}, d.fleet.nodes[0]
	d.configure("POST /v1/devices", fmt.Sprintf(`{"name": "vm", "size": %d, "initiators": [%q], "chap_user": %q, "chap_secret": %q}`,
		compatDeviceBytes, compatInitiator, compatCHAPUser, compatCHAPSecret))
	b.device = b.ready("vm").Target
	b.content = map[string][]byte{b.device: make([]byte, compatDeviceBytes)}
	b.write(n, b.device, 0, compatDeviceBytes*3/4) // the rest is never written
	b.use(n)
	b.use(n)

	d.configure("POST /v1/devices", fmt.Sprintf(`{"name": "clone", "source": "vm@snapshot-0", "initiators": [%q], "chap_user": %q, "chap_secret": %q}`,
		compatInitiator, compatCHAPUser, compatCHAPSecret))
	clone := b.ready("clone").Target
	b.content[clone] = slices.Clone(b.content[b.ready("vm").Snapshots[0].Target])
	b.write(n, clone, 512, 4096)
	d.snapshot("GET /v1/devices/clone", compatInitiator)
	if d.release >= levelOfRelease3 {
		b.rollBack(n)
	}
	d.add(b)
}

// rollBack returns the device to its first snapshot, and overwrites a part of a chunk that has changed since.
func (b *compatDevices) rollBack(n *node) {
	b.configure("POST /v1/devices/vm/snapshots/snapshot-0/rollback?force=true", "")
	b.content[b.device] = slices.Clone(b.content[b.ready("vm").Snapshots[0].Target])
	b.write(n, b.device, 60<<10, 512)
}

func (b *compatDevices) ready(name string) (device api.Device) {
	b.t.Helper()
	b.await(b.fleet.nodes[0], compatCall("GET /v1/devices/"+name, "").satisfies(func(r reply) error {
		if err := json.Unmarshal(r.body, &device); err != nil || device.State != "ready" {
			return fmt.Errorf("got %v, want a device that is ready", r)
		}
		return nil
	}))
	return device
}

// use takes a snapshot, and then overwrites and discards ranges that begin and end inside chunks.
func (b *compatDevices) use(n *node) {
	compatCall("POST /v1/devices/vm/snapshots", fmt.Sprintf(`{"name": "snapshot-%d"}`, b.uses)).must(b.t, newRaw(n))
	eventually(b.t, compatWait, "the snapshot is listed", func() error {
		snapshots := b.ready("vm").Snapshots
		if len(snapshots) != b.uses+1 {
			return fmt.Errorf("got %+v", snapshots)
		}
		b.content[snapshots[b.uses].Target] = slices.Clone(b.content[b.device])
		return nil
	})
	b.uses++
	offset, length := int64(b.uses)*(50<<10), int64(70<<10)
	b.write(n, b.device, offset, length)
	offset += compatDeviceBytes / 4
	b.session(n, b.device, func(ctx context.Context, c *initiator.Conn) error { return c.Discard(ctx, offset, length) })
	clear(b.content[b.device][offset:][:length])
}

func (b *compatDevices) write(n *node, target string, offset, length int64) {
	b.writes++
	data := value{target, b.writes, length}.bytes()
	b.session(n, target, func(ctx context.Context, c *initiator.Conn) error { return c.Write(ctx, offset, data) })
	copy(b.content[target][offset:], data)
}

func (b *compatDevices) read(n *node, target string) []byte {
	content := make([]byte, compatDeviceBytes)
	b.session(n, target, func(ctx context.Context, c *initiator.Conn) error { return c.Read(ctx, 0, content) })
	return content
}

func (b *compatDevices) verify(n *node) {
	for target, want := range b.content {
		if _, err := sameBytes(bytes.NewReader(b.read(n, target)), bytes.NewReader(want)); err != nil {
			b.t.Errorf("portal of the node at %s: %s: %v", n.address(), target, err)
		}
	}
	wrongSecret, wrongName := b.login(n, b.device), b.login(n, b.device)
	wrongSecret.Secret += "?"
	wrongName.Name += "2"
	for _, config := range []initiator.Config{wrongSecret, wrongName} {
		eventually(b.t, compatWait, "a login is refused", func() error {
			c, err := initiator.Dial(b.t.Context(), config)
			if err == nil {
				b.t.Errorf("the login %+v was accepted", config)
				return c.Close()
			}
			const initiatorError = 2 // the status class; others mean that the target is not ready
			if refusal := (*initiator.LoginError)(nil); errors.As(err, &refusal) && refusal.Status>>8 == initiatorError {
				return nil
			}
			return err
		})
	}
}

func (b *compatDevices) login(n *node, target string) initiator.Config {
	return initiator.Config{Portal: b.portals[n], Target: target, Name: compatInitiator, User: compatCHAPUser, Secret: compatCHAPSecret}
}

// session runs a command, and logs in again if it fails, as a host does while a device changes its owner.
func (b *compatDevices) session(n *node, target string, command func(context.Context, *initiator.Conn) error) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), compatWait)
	defer cancel()
	eventually(b.t, compatWait, "a command on "+target, func() error {
		c, err := initiator.Dial(ctx, b.login(n, target))
		if err != nil {
			return err
		}
		return errors.Join(command(ctx, c), c.Close())
	})
}
