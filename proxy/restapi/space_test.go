package restapi_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/target/tolerance"
)

func visitSpace(t *testing.T, c *api.Client) {
	t.Helper()
	if _, err := c.Space(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestStatusAndSpaceHaveOneRoom(t *testing.T) {
	s := startSurveyed(t, "copies=2", tolerance.Bucket{})
	c := s.client(t, rootKey, rootSecret)
	ask := func() (*api.Cluster, *api.Space) {
		t.Helper()
		cluster, err := c.Cluster(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		space, err := c.Space(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return cluster, space
	}
	warns := func(cluster *api.Cluster) bool {
		return slices.ContainsFunc(cluster.Notes, func(note string) bool { return strings.Contains(note, "nearly full") })
	}

	const want = 1 << 39 * 97 / 100 // each of the two nodes has a copy
	cluster, space := ask()
	if cluster.Space.Room.Bytes != want || space.Room.Bytes != want || space.Policies[0].Bytes != want || warns(cluster) {
		t.Errorf("got %+v, %+v and the notes %q; want %d bytes", cluster.Space.Room, space.Room, cluster.Notes, int64(want))
	}
	if *cluster.Space.StoredBytes != 9 || len(space.Buckets) != 1 || *space.Buckets[0].UsedBytes != 18 {
		t.Errorf("got %d bytes in %+v, want 9 that take 18", *cluster.Space.StoredBytes, space.Buckets)
	}

	s.fleet.full = true
	if cluster, _ = ask(); cluster.Space.Room.Bytes != 0 || !warns(cluster) {
		t.Errorf("full: got %+v and the notes %q", cluster.Space.Room, cluster.Notes)
	}

	s.fleet.silent[nodeB] = errors.New("late")
	cluster, space = ask()
	if cluster.Space.Room != nil || space.Room != nil || space.Policies != nil || !slices.Equal(space.Silent, []string{nodeB.String()}) || warns(cluster) {
		t.Errorf("with a late node: got %+v and %+v, want no figure", cluster.Space, space)
	}
}

func TestChangesTellTheRoom(t *testing.T) {
	for _, c := range []struct{ method, path, body, before, after string }{
		{"PATCH", "/v1/buckets/photos", `{"policy": "copies=1", "force": true}`, "copies=2", "copies=1"},
		{"POST", "/v1/cluster/nodes/" + nodeB.String() + "/decommission?force=true", "", "copies=2", "copies=1"},
		{"GET", "/v1/cluster/nodes/" + nodeB.String() + "/moves", "", "copies=2", "copies=1"},
	} {
		s := startSurveyed(t, "copies=2", tolerance.Bucket{})
		status, header, body := s.raw(t, c.method, c.path, c.body, nil)
		var got api.RoomChange
		if err := json.Unmarshal([]byte(header.Get(api.HeaderRoom)), &got); err != nil || status != http.StatusOK {
			t.Fatalf("%s: status %d, %v: %s", c.path, status, err, body)
		}
		if got.BeforeAs != c.before || got.AfterAs != c.after || got.BeforeBytes == 0 || got.AfterBytes < got.BeforeBytes*99/100 {
			t.Errorf("%s: got %+v", c.path, got)
		}
	}
}
