package control

import (
	"bytes"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func deviceCommands() []Command {
	return []Command{
		DeviceCreate{Name: "vm", Serial: "0123456789abcdef", Size: 8192, ChunkSize: 4096, Copies: 2, CreatedUnix: 9000,
			Access: DeviceAccess{Initiators: []string{"iqn.a"}, CHAPUser: "u", Sealed: []byte("sealed")}, Source: &CloneSource{Device: 3, Layer: 1}},
		DeviceUpdate{ID: 4, Revision: 5, Size: 8192},
		DeviceClaim{ID: 4, Token: 5, Node: 0xa1, Epoch: 2, Renew: true},
		DeviceStep{ID: 4, Step: StepTrimmed, Seen: 7},
		SnapshotCreate{ID: 4, Name: "s", CreatedUnix: 9000},
		DeviceRollback{ID: 4, Token: 5, Base: 1},
		SnapshotDelete{ID: 4, Name: "s"},
		BlockAnnounce{BlockEndpoint{Node: 0xa1, Epoch: 2, Portal: "h:4", Access: "h:5"}},
	}
}

func newDevice(name string) DeviceCreate {
	return DeviceCreate{Name: name, Serial: "0123456789abcdef", Size: 1 << 20, ChunkSize: 4096, Copies: 2}
}

// withDevice returns a state with the access nodes 1 and 2, and the device "vm".
func withDevice(t *testing.T) (*View, *Device) {
	t.Helper()
	both := ais.RoleProxy | ais.RoleTarget
	v := walk(t, scripted(t, 1), []step{{c: NodeJoin{node(1, both, Level)}}, {c: NodeJoin{node(2, both, Level)}}})
	if b := stateBytes(t, v); bytes.Contains(b, []byte("devices")) || bytes.Contains(b, []byte("endpoints")) {
		t.Errorf("a state without devices has other bytes than before there were any: %s", b)
	}
	v = walk(t, v, []step{
		{c: ClusterLevel{Level}},
		{c: BlockAnnounce{BlockEndpoint{Node: 2, Epoch: 1, Access: "h:5"}}},
		{c: BlockAnnounce{BlockEndpoint{Node: 1, Epoch: 1, Access: "h:5"}}},
		{BlockAnnounce{BlockEndpoint{Node: 1, Epoch: 2, Access: "h:5"}}, ais.Precondition, "not in the cluster map"},
		{c: newDevice("vm")},
		{newDevice("vm"), ais.Exists, "exists"},
	})
	return v, v.Devices()[0]
}

func TestDeviceBucketIsClosed(t *testing.T) {
	v, d := withDevice(t)
	b, ok := v.BucketByID(d.ID)
	if !ok || v.Copies(b) != 2 {
		t.Fatalf("the device's bucket: got %+v", b)
	}
	buckets := NewBuckets(NewMemory(v), nil, nil)
	if _, err := buckets.Bucket(b.Name); !ais.IsKind(err, ais.NotFound) || len(buckets.Buckets()) != 0 {
		t.Errorf("by name: got %v and the list %v, want neither", err, buckets.Buckets())
	}
	if err := Check(BucketCreate{Bucket: ais.Bucket{Name: devicePrefix + "other"}}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("a bucket with the name of a device: got %v, want kind Invalid", err)
	}
	walk(t, v, []step{
		{BucketUpdate{Bucket: *b, Rename: "open"}, ais.NotFound, "does not exist"},
		{BucketDelete{ID: b.ID, Revision: b.Revision}, ais.NotFound, "does not exist"},
	})
}

func TestDeviceOwnership(t *testing.T) {
	v, d := withDevice(t)
	claim := func(node ais.NodeID, renew bool) Command {
		return DeviceClaim{ID: d.ID, Token: v.Devices()[0].Token, Node: node, Epoch: 1, Renew: renew}
	}
	v = walk(t, v, []step{{claim(3, false), ais.Precondition, "not a live"}, {c: claim(1, false)}, {claim(1, true), ais.Precondition, "newer token"}})
	first := v.Devices()[0]
	v = walk(t, v, []step{{claim(2, false), ais.Precondition, "another owner"}, {c: claim(1, true)}})
	if got := v.Devices()[0]; got.Owner != first.Owner || got.Token <= first.Token {
		t.Errorf("after a renewal: got %+v, want the same owner as %+v and a newer token", got, first)
	}
	v = walk(t, v, []step{{c: NodeState{[]cmap.StateChange{{ID: 1, State: cmap.Down}}}}, {claim(1, true), ais.Precondition, "not a live"},
		{claim(2, true), ais.Precondition, "another owner"}, {c: claim(2, false)}})
	if owner, ok := reread(t, v).OwnerOf(v.Devices()[0]); !ok || owner.Node != 2 {
		t.Errorf("got the owner %+v, want node 2", owner)
	}
}

func TestDeviceLife(t *testing.T) {
	v, d := withDevice(t)
	clone := newDevice("clone")
	clone.Source = &CloneSource{Device: d.ID}
	v = walk(t, v, []step{
		{DeviceUpdate{ID: d.ID, Revision: d.Revision, Size: 512}, ais.Invalid, "cannot shrink"},
		{c: DeviceUpdate{ID: d.ID, Revision: d.Revision, Size: 2 << 20}},
		{DeviceUpdate{ID: d.ID, Revision: d.Revision, Size: 3 << 20}, ais.Precondition, "another request"},
		{clone, ais.NotFound, "no such snapshot"},
		{c: SnapshotCreate{ID: d.ID, Name: "s"}},
		{SnapshotCreate{ID: d.ID, Name: "s"}, ais.Exists, "already has"},
		{c: clone},
		{SnapshotDelete{ID: d.ID, Name: "s"}, ais.Precondition, "being cloned"},
		{DeviceStep{ID: d.ID, Step: StepRemove}, ais.Precondition, "being cloned"},
	})
	d, copied := v.Devices()[0], v.Devices()[1]
	for target, found := range map[string]bool{d.Target(nil): true, d.Target(&d.Snapshots[0]): true, d.Target(nil) + ":other": false,
		targetPrefix + "vm": false, targetPrefix + "vm:fedcba9876543210": false, copied.Target(nil): false, "": false} {
		if _, _, err := v.DeviceByTarget(target); (err == nil) != found {
			t.Errorf("target %q: got %v, want found %v", target, err, found)
		}
	}
	v = walk(t, reread(t, v), []step{
		{DeviceClaim{ID: copied.ID, Token: copied.Token, Node: 1, Epoch: 1}, ais.Precondition, "still being cloned"},
		{c: DeviceStep{ID: copied.ID, Step: StepCloned}},
		{c: SnapshotDelete{ID: d.ID, Name: "s"}},
		{c: DeviceStep{ID: d.ID, Step: StepTrimmed, Seen: 1}},
		{c: DeviceStep{ID: d.ID, Step: StepRemoved}},
	})
	if len(v.Devices()) != 2 || v.Devices()[0].Untrimmed == 0 || v.Devices()[1].Token == copied.Token {
		t.Fatalf("got %+v, want steps out of order ignored, and a new token for the clone", v.Devices())
	}
	v = walk(t, v, []step{
		{c: DeviceStep{ID: d.ID, Step: StepRemove}},
		{newDevice("vm"), ais.Exists, "still being removed"},
		{c: DeviceStep{ID: d.ID, Step: StepRemoved}},
		{c: newDevice("vm")},
	})
	if _, ok := reread(t, v).BucketByID(d.ID); ok {
		t.Error("the bucket of the removed device is still there")
	}
}

func TestNewGenerationSuspendsDevices(t *testing.T) {
	v, d := withDevice(t)
	lost := walk(t, v, []step{{c: SnapshotCreate{ID: d.ID, Name: "s"}}}).Devices()[0]
	next, err := v.NextGeneration(1)
	if err != nil {
		t.Fatal(err)
	}
	if got := reread(t, next).Devices()[0]; got.Offline == "" || got.Token <= lost.Token || got.Layer <= lost.Layer || d.Offline != "" {
		t.Errorf("got %+v, want it offline, with a token and a layer above those of %+v", got, lost)
	}
}

func TestInvalidDevices(t *testing.T) {
	for says, change := range map[string]func(*DeviceCreate){
		"device name":    func(c *DeviceCreate) { c.Name = "a:b" },
		"lower-case":     func(c *DeviceCreate) { c.Name = "aBc" },
		"multiple of":    func(c *DeviceCreate) { c.Size = 1000 },
		"positive":       func(c *DeviceCreate) { c.Size = 0 },
		"up to 16":       func(c *DeviceCreate) { c.Size = DeviceSizeMax + 512 },
		"power of two":   func(c *DeviceCreate) { c.ChunkSize = 12 << 10 },
		"copies":         func(c *DeviceCreate) { c.Copies = -1 },
		"not an iSCSI":   func(c *DeviceCreate) { c.Access.Initiators = []string{"host1"} },
		"both a user an": func(c *DeviceCreate) { c.Access.CHAPUser = "u" },
	} {
		c := newDevice("vm")
		change(&c)
		if err := Check(c); !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), says) {
			t.Errorf("%+v: got %v, want kind Invalid with %q", c, err, says)
		}
	}
}

func drawDeviceCommand(t *rapid.T, v *View, kind Kind, node ais.NodeID) Command {
	name, d := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "name"), &Device{}
	if len(v.devices) > 0 {
		d = rapid.SampledFrom(v.devices).Draw(t, "device")
	}
	switch kind {
	case KindDeviceCreate:
		c := newDevice(name)
		if len(d.Snapshots) > 0 {
			c.Source = &CloneSource{Device: d.ID, Layer: d.Snapshots[0].Layer}
		}
		return c
	case KindDeviceUpdate:
		return DeviceUpdate{ID: d.ID, Revision: d.Revision, Size: 2 << 20}
	case KindDeviceClaim:
		return DeviceClaim{ID: d.ID, Token: d.Token, Node: node, Epoch: 1, Renew: rapid.Bool().Draw(t, "renew")}
	case KindDeviceStep:
		return DeviceStep{ID: d.ID, Seen: d.Untrimmed, Step: rapid.SampledFrom([]DeviceStepName{StepCloned, StepTrimmed, StepOnline, StepRemove, StepRemoved}).Draw(t, "step")}
	case KindSnapshotCreate:
		return SnapshotCreate{ID: d.ID, Name: name}
	case KindDeviceRollback:
		return DeviceRollback{ID: d.ID, Token: d.Token, Base: rapid.Uint64Max(2).Draw(t, "base")}
	case KindSnapshotDelete:
		return SnapshotDelete{ID: d.ID, Name: name}
	}
	return BlockAnnounce{BlockEndpoint{Node: node, Epoch: 1, Access: "h:5"}}
}
