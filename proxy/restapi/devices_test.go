package restapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
)

// usedDevices has a session on every device. Its trim jobs end while a secret is being sealed.
type usedDevices struct{ state *control.Memory }

func (u usedDevices) Seal(ctx context.Context, serial, _ string) ([]byte, error) {
	for _, d := range u.state.View().Devices() {
		if d.Untrimmed == 0 {
			continue
		}
		if _, _, err := u.state.Propose(ctx, control.DeviceStep{ID: d.ID, Step: control.StepTrimmed, Seen: d.Untrimmed}); err != nil {
			return nil, err
		}
	}
	return []byte(serial), nil
}

func (usedDevices) Sessions(_ context.Context, d *control.Device) ([]client.DeviceSession, error) {
	return []client.DeviceSession{{Initiator: "iqn.host", Remote: "host:1", Target: d.Target(nil)}}, nil
}

func (s *service) enableDevices(t *testing.T) {
	if s.state.View().Level() < control.Level {
		s.fleet.propose(t, control.ClusterLevel{Level: control.Level})
	}
}

func visitDevices(t *testing.T, s *service) {
	s.enableDevices(t)
	s.fleet.propose(t, control.ConfigSet{Values: map[string]string{string(control.BlockPortal): "balancer:3260"}})
	for _, c := range []struct {
		method, path, body string
		status             int
		says               string
	}{
		{"POST", "", `{"name":"vm","size":4096,"initiators":["IQN.Host"],"chap_user":"u","chap_secret":"hidden-secret"}`, 201, "no node serves iSCSI"},
		{"POST", "", `{"name":"vm","size":4096}`, 409, "exists"},
		{"POST", "", `{"name":"other","size":4096,"open":true,"chap_user":"u"}`, 400, "open device"},
		{"POST", "", `{"name":"other"}`, 400, "size"},
		{"POST", "", `{"name":"other","size":4096,"chap_user":"u","chap_secret":"hidden"}`, 400, "12 to 255"},
		{"GET", "", "", 200, `"url":"iscsi://balancer:3260/iqn.`},
		{"GET", "/vm", "", 200, `"initiator":"iqn.host"`},
		{"GET", "/none", "", 404, "does not exist"},
		{"PATCH", "/vm", `{"size":8192}`, 200, `"chap_user":"u"`},
		{"PATCH", "/vm", `{"size":4096}`, 400, "cannot shrink"},
		{"PATCH", "/vm", `{"chap_user":"v"}`, 400, "both a user and a secret"},
		{"POST", "/vm/snapshots", `{"name":"s"}`, 201, `:s/0"`},
		{"POST", "/vm/snapshots/other/rollback", "", 404, "has no snapshot"},
		{"POST", "/vm/snapshots/s/rollback", "", 409, "is logged in"},
		{"POST", "/vm/snapshots/s/rollback?force=true", "", 200, `"state":"ready"`},
		{"POST", "", `{"name":"clone","source":"vm"}`, 400, "DEVICE@SNAPSHOT"},
		{"POST", "", `{"name":"clone","source":"vm@s"}`, 201, `"initiators":["iqn.host"],"chap_user":"clone","chap_secret":"`},
		{"PATCH", "/vm", `{"initiators":[],"chap_user":""}`, 200, `"initiators":[],"snapshots"`},
		{"DELETE", "/vm", "", 409, "1 snapshot: remove them first, or use --force"},
		{"PATCH", "/vm@s", `{"size":16384}`, 400, "names a snapshot"},
		{"DELETE", "/vm/snapshots/s", "", 412, "being cloned"},
		{"DELETE", "/clone?force=true", "", 204, ""},
		{"DELETE", "/vm/snapshots/s", "", 204, ""},
		{"DELETE", "/vm", "", 409, "is logged in"},
		{"DELETE", "/vm?force=true", "", 204, ""},
		{"GET", "/vm", "", 200, `"state":"removing"`},
	} {
		status, header, body := s.raw(t, c.method, "/v1/devices"+c.path, c.body, nil)
		if said := header.Get(client.HeaderWarning) + body; status != c.status || !strings.Contains(said, c.says) || strings.Contains(said, "hidden") {
			t.Errorf("%+v: got %d %s", c, status, said)
		}
	}
}

func TestDeviceURLsNameThePortalSetting(t *testing.T) {
	s := start(t)
	s.enableDevices(t)
	s.fleet.propose(t, control.ConfigSet{Values: map[string]string{string(control.BlockPortal): "vip:3260"}})
	s.wantReply(t, "POST", "/v1/devices", `{"name":"vm","size":4096}`, http.StatusCreated, `"url":"iscsi://vip:3260/`)
}

func TestDeviceChangeSurvivesTheEndOfAJob(t *testing.T) {
	s := start(t)
	s.enableDevices(t)
	s.wantReply(t, "POST", "/v1/devices", `{"name":"vm","size":4096}`, http.StatusCreated, "")
	s.wantReply(t, "POST", "/v1/devices/vm/snapshots", `{"name":"s"}`, http.StatusCreated, "")
	s.wantReply(t, "DELETE", "/v1/devices/vm/snapshots/s?force=true", "", http.StatusNoContent, "")
	s.wantReply(t, "PATCH", "/v1/devices/vm", `{"size":8192,"chap_user":"u","chap_secret":"hidden-secret"}`, http.StatusOK, `"size":8192`)
	if d := s.state.View().Devices()[0]; d.Untrimmed != 0 || d.Access.CHAPUser != "u" {
		t.Errorf("got %+v, want the job's step and the change", d)
	}
}

func TestDevicesAreForRoot(t *testing.T) {
	s := start(t)
	s.enableDevices(t)
	s.wantReply(t, "POST", "/v1/devices", `{"name":"vm","size":4096}`, http.StatusCreated, "")
	user, err := client.New(client.Options{Endpoint: s.endpoint, AccessKey: otherKey, Secret: otherSecret})
	if err != nil {
		t.Fatal(err)
	}
	defer user.Close()
	ctx := t.Context()
	failure := func(_ any, err error) error { return err }
	for i, err := range []error{failure(user.Devices(ctx)), failure(user.Device(ctx, "vm")), failure(user.CreateDevice(ctx, client.DeviceCreate{Name: "own", Size: 512})),
		failure(user.ChangeDevice(ctx, "vm", client.DeviceChange{})), failure(user.CreateSnapshot(ctx, "vm", "s")),
		user.DeleteSnapshot(ctx, "vm", "s", true), user.DeleteDevice(ctx, "vm", true)} {
		if !ais.IsKind(err, ais.Denied) {
			t.Errorf("call %d: got %v, want kind Denied", i, err)
		}
	}
}

func TestForgettingDataTakesDevicesOffline(t *testing.T) {
	node := "/v1/cluster/nodes/" + nodeB.String()
	for _, request := range [][2]string{
		{node + "/forget?force=true", ""},
		{node + "/forget?force=true&mountpath=/data", ""},
		{"/v1/nodes/" + nodeB.String() + "/mountpaths/detach", `{"path": "/data", "force": true}`},
	} {
		for lost, state := range []string{"ready", "offline"} {
			s := startSurveyed(t, "copies=2", tolerance.Bucket{Slots: lost}, losing(lost))
			s.fleet.disabled = true
			s.enableDevices(t)
			s.wantReply(t, "POST", "/v1/devices", `{"name":"vm","size":4096}`, http.StatusCreated, "")
			s.fleet.propose(t, control.NodeState{Changes: []cmap.StateChange{{ID: nodeB, State: cmap.Down}}})
			s.wantReply(t, "POST", request[0], request[1], http.StatusOK, "")
			s.wantReply(t, "GET", "/v1/devices/vm", "", http.StatusOK, `"state":"`+state+`"`)
			if lost > 0 {
				s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, "device vm is offline: ")
			}
			s.wantReply(t, "PATCH", "/v1/devices/vm", `{"accept_loss":true}`, http.StatusOK, `"state":"ready"`)
		}
	}
}
